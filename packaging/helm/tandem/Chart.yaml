apiVersion: v2
name: tandem
description: A call centre that keeps its calls when a machine dies
type: application
version: 2.0.0
appVersion: "2.0.0"
# A node's number is its pod's index label, counted from 1.
kubeVersion: ">=1.28.0-0"
