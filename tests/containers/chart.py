"""The Helm chart on a real kube-apiserver, with etcd and the controllers that create pods.

There is no kubelet. Instead, nodes are started with the environment and the files that the pods would get.
"""

import base64
import json
import os
import re
import secrets
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from support import (
    ROOT,
    Case,
    Container,
    address,
    attempt,
    end,
    refused,
    run,
    wait_until,
    write_secrets,
)

CHART = ROOT / "packaging/helm/tandem"

# Every option that the defaults leave out.
OPTIONS = {
    "image": {"tag": "next", "pullSecrets": ["pull"]},
    "replicas": 5,
    "hostNetwork": False,
    "ports": {"http": 8443, "sip": 5070, "cluster": 7001},
    "settings": {
        "node": {"drain_seconds": 600, "url": "https://node$(TANDEM__NODE__ID).example.com"},
        "sip": {"advertised": {address(1): "203.0.113.1", address(2): "203.0.113.2"}},
        "http": {"trusted_proxies": ["10.42.0.0/16"]},
        "cluster": {"snapshot_entries": 1000000, "tokens": {"secret_file": "/run/tandem-secrets/tokens"}},
        "speech": {"transcribe": False},
    },
    "existingSecret": "own",
    "storage": {"className": "fast"},
    "backups": {"existingClaim": "shared"},
    "service": {"type": "LoadBalancer", "annotations": {"a": "b"}},
    "sipService": {"annotations": {"a": "b"}},
    "ingress": {"enabled": True, "className": "nginx", "host": "calls.example.com", "tlsSecret": "tls", "annotations": {"a": "b"}},
    "monitoring": {
        "podMonitor": True, "keySecret": "metrics", "tlsConfig": {"serverName": "calls.example.com"},
        "rules": True, "dashboard": True, "labels": {"release": "prometheus"},
    },
    "requireSeparateMachines": False,
    "nodeSelector": {"a": "b"},
    "tolerations": [{"key": "calls", "operator": "Exists"}],
    "topologySpreadConstraints": [{"maxSkew": 1, "topologyKey": "zone", "whenUnsatisfiable": "DoNotSchedule"}],
    "priorityClassName": "calls",
    "podAnnotations": {"a": "b"},
    "extraEnv": [{"name": "TANDEM_LOG", "value": "info"}],
    "extraVolumes": [{"name": "models", "emptyDir": {}}],
    "extraVolumeMounts": [{"name": "models", "mountPath": "/models"}],
}


def setUpModule() -> None:
    folder = Path(tempfile.mkdtemp())

    def start(*words: str) -> None:
        with (folder / f"{words[0]}.log").open("w") as log:
            unittest.addModuleCleanup(end, subprocess.Popen(words, stdout=log, stderr=log, start_new_session=True))

    key, token = folder / "key", secrets.token_hex()
    run("openssl", "genrsa", "-out", key, "2048")
    (folder / "tokens").write_text(f"{token},admin,1,system:masters\n")
    os.environ.update({name: str(folder / name) for name in ("KUBECONFIG", "KUBECACHEDIR", "HELM_CACHE_HOME", "HELM_CONFIG_HOME")})
    start("etcd", f"--data-dir={folder}/etcd", "--listen-client-urls=http://127.0.0.1:2379", "--advertise-client-urls=http://127.0.0.1:2379")
    start(
        "kube-apiserver",
        "--etcd-servers=http://127.0.0.1:2379",
        "--bind-address=127.0.0.1",
        "--advertise-address=127.0.0.1",
        "--endpoint-reconciler-type=none",
        "--service-cluster-ip-range=10.96.0.0/24",
        "--service-account-issuer=test",
        f"--service-account-key-file={key}",
        f"--service-account-signing-key-file={key}",
        f"--token-auth-file={folder}/tokens",
        f"--cert-dir={folder}",
    )
    run("kubectl", "config", "set-cluster", "test", "--server=https://127.0.0.1:6443", f"--certificate-authority={folder}/apiserver.crt")
    run("kubectl", "config", "set-credentials", "admin", f"--token={token}")
    run("kubectl", "config", "set-context", "test", "--cluster=test", "--user=admin")
    run("kubectl", "config", "use-context", "test")
    wait_until("the API server is ready", lambda: attempt(["kubectl", "get", "--raw=/readyz"]).returncode == 0)
    start(
        "kube-controller-manager",
        f"--kubeconfig={os.environ['KUBECONFIG']}",
        "--secure-port=0",
        "--leader-elect=false",
        "--controllers=statefulset,serviceaccount,disruption,endpointslice",
    )
    # PROMETHEUS_CRDS may name a file with the Prometheus Operator's own definitions, which also check the fields.
    if definitions := os.environ.get("PROMETHEUS_CRDS"):
        run("kubectl", "create", "--filename", definitions)
    else:
        for kind in ("PodMonitor", "PrometheusRule"):
            run("kubectl", "create", "--filename=-", stdin=json.dumps(definition(kind)))
    run("kubectl", "wait", "--for=condition=Established", "crd", "--all")


def definition(kind: str) -> object:
    plural, schema = f"{kind.lower()}s", {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{plural}.monitoring.coreos.com"},
        "spec": {
            "group": "monitoring.coreos.com",
            "scope": "Namespaced",
            "names": {"kind": kind, "plural": plural},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}],
        },
    }


class Chart(Case):
    def setUp(self) -> None:
        super().setUp()
        self.namespace = f"test-{secrets.token_hex(4)}"
        run("kubectl", "create", "namespace", self.namespace)

    def kubectl(self, *words: str) -> str:
        return run("kubectl", f"--namespace={self.namespace}", *words)

    def get(self, what: str) -> Any:
        return json.loads(self.kubectl("get", what, "--output=json"))

    def helm(self, *options: str, chart: Path = CHART) -> list[str | Path]:
        return ["helm", "upgrade", "--install", "tandem", chart, f"--namespace={self.namespace}", "--set=image.repository=tandem", *options]

    def pods(self, count: int) -> Any:
        wait_until(f"{count} pods exist", lambda: len(self.get("pods")["items"]) == count)
        return self.get("pods")["items"]

    def config(self) -> Path:
        (self.folder / "node.toml").write_text(self.get("configmap/tandem")["data"]["node.toml"])
        return self.folder / "node.toml"

    def secret(self) -> dict[str, str]:
        return {name: base64.b64decode(value).decode() for name, value in self.get("secret/tandem")["data"].items()}

    def test_the_defaults_give_three_pods_that_form_a_cluster(self) -> None:
        run(*self.helm())
        pods = self.pods(3)
        self.assertEqual([it["metadata"]["name"] for it in self.get("pvc")["items"]], [f"data-tandem-{number}" for number in (1, 2, 3)])
        self.assertEqual({(it["spec"]["hostNetwork"], it["spec"]["dnsPolicy"]) for it in pods}, {(True, "ClusterFirstWithHostNet")})
        wait_until("the budget covers the pods", lambda: self.get("pdb/tandem")["status"]["desiredHealthy"] == 2)

        # DNS serves these endpoints. A pod that is not ready has a name for the other nodes, and gets no calls or desks.
        run("kubectl", "create", "--filename=-", stdin=json.dumps({"apiVersion": "v1", "kind": "Node", "metadata": {"name": "machine"}}))
        binding = {"apiVersion": "v1", "kind": "Binding", "metadata": {"name": "tandem-1"}, "target": {"name": "machine"}}
        run("kubectl", f"--namespace={self.namespace}", "create", "--filename=-", stdin=json.dumps(binding))
        self.kubectl("patch", "pod/tandem-1", "--subresource=status", "--patch", json.dumps({"status": {"podIP": address(1)}}))
        wait_until("the services select the pod", lambda: len(self.endpoints()) == 3)
        self.assertEqual(self.endpoints(), {"tandem-nodes": ("tandem-1", True), "tandem": (None, False), "tandem-sip": (None, False)})

        write_secrets(Path(mount(pods[0], "secrets")), self.secret())
        self.forms_a_cluster([container(pod) for pod in pods], self.config(), self.secret()["admin-password"])

    def test_a_lost_volume_and_a_lost_cluster_are_repaired_as_the_manual_says(self) -> None:
        def upgrade(count: int, *options: str) -> dict[int, Container]:
            run(*self.helm(f"--set=replicas={count}", *options))
            self.kubectl("delete", "pods", "--all", "--wait=false")
            return dict(enumerate(map(container, self.pods(count)), 1))

        def add(number: int) -> None:
            name = cluster.containers[number].name
            cluster.start(number)
            cluster.run(1, *members, "add", str(number), f"{name}:7000", "--http", f"{name}:8080", "--yes")
            cluster.wait_ready(number)

        containers, password = upgrade(3), self.secret()["admin-password"]
        mounted = Path(mount(self.pods(3)[0], "secrets"))
        write_secrets(mounted, self.secret())
        members = ["tandem", "ctl", f"--password-file={mounted}/admin-password", "members"]
        cluster = self.forms_a_cluster(list(containers.values()), self.config(), password)

        cluster.lose(2)
        cluster.wait_ready(1, 3)
        wait_until("node 2 is removed", lambda: attempt(*cluster.command(1, *members, "remove", "2", "--yes")).returncode == 0)
        add(2)

        backups = self.folder / "backups"
        cluster.run(3, "tandem", "backup", "--to", backups, "--create")
        cluster.lose(1, 2, 3)
        [code] = re.findall(r'recovery = "(.*)"', cluster.run(1, "tandem", "restore", backups, "--data", "/var/lib/tandem/restored"))
        cluster.run(1, "rm", "/var/lib/tandem/restored/restored-apart")
        restored = ["--set=settings.node.data=/var/lib/tandem/restored", f"--set-string=settings.cluster.recovery={code}"]
        cluster.containers = upgrade(1, *restored)
        cluster.start(1)
        cluster.wait_ready(1)
        cluster.containers = upgrade(3, *restored)
        add(2)
        add(3)
        cluster.wait_for_the_change(password)

    def endpoints(self) -> dict[str, tuple[str | None, bool]]:
        return {
            slice["metadata"]["labels"]["kubernetes.io/service-name"]: (it.get("hostname"), it["conditions"]["ready"])
            for slice in self.get("endpointslices")["items"]
            for it in slice["endpoints"] or []
        }

    def test_the_secret_survives_an_upgrade_and_a_new_installation(self) -> None:
        run(*self.helm())
        first = self.secret()
        run(*self.helm("--set=image.tag=next", "--set=replicas=4"))
        self.assertEqual(self.secret(), first)
        run("helm", "uninstall", "tandem", f"--namespace={self.namespace}")
        run(*self.helm())
        self.assertEqual(self.secret(), first)

    def test_an_upgrade_restarts_one_node_at_a_time_and_none_while_another_is_down(self) -> None:
        def make_ready(number: int) -> None:
            conditions = [{"type": "Ready", "status": "True", "lastTransitionTime": "2020-01-01T00:00:00Z"}]
            status = json.dumps({"status": {"phase": "Running", "conditions": conditions}})
            self.kubectl("patch", f"pod/tandem-{number}", "--subresource=status", "--patch", status)

        def upgraded() -> list[str]:
            return [it["metadata"]["name"] for it in self.pods(3) if it["spec"]["containers"][0]["image"] == "tandem:next"]

        run(*self.helm())
        self.pods(3)
        make_ready(2)
        make_ready(3)
        self.assertIn("would restart tandem-3 while these are not ready: tandem-1.", refused(*self.helm("--set=image.tag=next")))
        make_ready(1)
        run(*self.helm("--set=image.tag=next"))
        wait_until("the last pod is replaced", lambda: upgraded() == ["tandem-3"])
        make_ready(3)
        wait_until("the next pod is replaced", lambda: upgraded() == ["tandem-2", "tandem-3"])

    def test_the_packed_chart_installs_with_every_option_in_a_restricted_namespace(self) -> None:
        run("kubectl", "label", "namespace", self.namespace, "pod-security.kubernetes.io/enforce=restricted")
        run("kubectl", "create", "priorityclass", "calls", "--value=1000")
        (self.folder / "values.json").write_text(json.dumps(OPTIONS))
        run("helm", "lint", "--strict", CHART, "--set=image.repository=tandem", f"--values={self.folder}/values.json")
        run("helm", "package", CHART, "--destination", self.folder)
        [packed] = self.folder.glob("*.tgz")
        run(*self.helm(f"--values={self.folder}/values.json", chart=packed))

        pod = self.pods(5)[1]
        self.assertEqual(pod["spec"]["terminationGracePeriodSeconds"], 660)
        self.assertEqual(container(pod).env["TANDEM__NODE__URL"], "https://node2.example.com")
        self.assertNotIn("secret/tandem\n", self.kubectl("get", "secrets", "--output=name"))
        write_secrets(Path(mount(pod, "secrets")), {name: secrets.token_hex() for name in ("cluster-secret", "admin-password", "tokens")})
        self.assertIn("the configuration and its flows are valid", run("tandem", "check", self.config(), env=container(pod).env))

        [endpoint] = self.get("podmonitor/tandem")["spec"]["podMetricsEndpoints"]
        self.assertEqual((endpoint["authorization"]["credentials"], endpoint["scheme"]), ({"name": "metrics", "key": "api-key"}, "https"))
        rules = self.get("prometheusrule/tandem")["spec"]
        (self.folder / "rules.json").write_text(json.dumps(rules))
        run("promtool", "check", "rules", self.folder / "rules.json")
        alerts = re.findall(r"- alert: (\w+)", (ROOT / "grafana/alerts.yml").read_text())
        self.assertEqual([rule["alert"] for group in rules["groups"] for rule in group["rules"]], [*alerts, "TandemNobodyAnswers"])
        self.assertEqual(self.get("configmap/tandem-dashboard")["data"]["tandem.json"], (ROOT / "grafana/dashboard.json").read_text())

    def test_values_that_cannot_work_are_refused(self) -> None:
        for value, reason in {
            "replica=3": "'replica' not allowed",
            "replicas=2": "two nodes stop",
            "ports.http=443": "/ports/http",
            "image.repository=": "set image.repository",
            "settings.node.id=1": "settings.node.id is set by the chart",
            "monitoring.podMonitor=true": "monitoring.keySecret",
            "ingress.enabled=true": "settings.http.trusted_proxies",
        }.items():
            self.assertIn(reason, refused(*self.helm(f"--set={value}")))


def mount(pod: Any, volume: str) -> str:
    [path] = [it["mountPath"] for it in pod["spec"]["containers"][0]["volumeMounts"] if it["name"] == volume]
    return str(path)


def container(pod: Any) -> Container:
    """The pod's name in DNS, and its environment as a kubelet would resolve it."""
    metadata, spec = pod["metadata"], pod["spec"]
    fields = {f"metadata.labels['{name}']": value for name, value in metadata["labels"].items()}
    fields["status.podIP"] = address(int(metadata["name"].rsplit("-", 1)[1]))
    env: dict[str, str] = {}
    for it in spec["containers"][0]["env"]:
        if "valueFrom" in it:
            env[it["name"]] = fields[it["valueFrom"]["fieldRef"]["fieldPath"]]
        else:
            env[it["name"]] = re.sub(r"\$\((\w+)\)", lambda found: env[found[1]], it["value"])
    return Container(f"{spec['hostname']}.{spec['subdomain']}.{metadata['namespace']}.svc.cluster.local", env)


if __name__ == "__main__":
    unittest.main()
