"""The Compose files as Compose reads them, and nodes that are started with what it makes of them."""

import json
import shutil
import unittest
from pathlib import Path
from typing import Any

from support import (
    PASSWORD,
    ROOT,
    SECRETS,
    Case,
    Container,
    refused,
    run,
    write_secrets,
)

MACHINES = ["north.example.com", "south.example.com", "west.example.com"]


class Compose(Case):
    def setUp(self) -> None:
        super().setUp()
        # A copy, without the .env of whoever runs the test.
        for folder in ("packaging/compose", "packaging/container", "grafana"):
            shutil.copytree(ROOT / folder, self.folder / folder, ignore=shutil.ignore_patterns(".env", "secrets"))
        self.project = self.folder / "packaging/compose"

    def command(self, *files: str) -> list[str]:
        named = [f"--file={self.project / file}" for file in files]
        return ["docker-compose", *named, "--profile=monitoring", "config", "--format=json"]

    def services(self, *files: str, dotenv: str = "") -> Any:
        (self.project / ".env").write_text(dotenv)
        services = json.loads(run(*self.command(*files)))["services"]
        for service in services.values():
            for volume in service["volumes"]:
                # Docker would create an empty folder in its place.
                self.assertTrue(volume["type"] == "volume" or Path(volume["source"]).exists(), volume)
        return services

    def cluster(self, nodes: dict[str, Any]) -> None:
        for node in nodes.values():
            self.assertEqual({it["target"] for it in node["secrets"]}, {f"/run/secrets/{name}" for name in SECRETS})
        write_secrets(Path("/run/secrets"), SECRETS)
        [config] = {source(node, "/etc/tandem/node.toml") for node in nodes.values()}
        self.forms_a_cluster([Container(name, node["environment"]) for name, node in nodes.items()], Path(config), PASSWORD)

    def test_one_node_has_the_machines_network_and_the_settings_of_the_env_file(self) -> None:
        services = self.services("compose.yaml", dotenv="TANDEM__SIP__ADVERTISED=203.0.113.7\n")
        self.assertEqual({service["network_mode"] for service in services.values()}, {"host"})
        self.assertEqual(services["tandem"]["environment"], {"TANDEM__SIP__ADVERTISED": "203.0.113.7"})
        self.assertEqual([name for name, service in services.items() if "profiles" not in service], ["tandem"])

    def test_three_machines_form_a_cluster(self) -> None:
        self.assertRegex(refused(*self.command("compose.yaml", "member.yaml")), r"set NODE\w+ in .env")
        names = "".join(f"NODE{number}={name}\n" for number, name in enumerate(MACHINES, 1))
        self.cluster({
            name: self.services("compose.yaml", "member.yaml", dotenv=f"NODE_ID={number}\n{names}")["tandem"]
            for number, name in enumerate(MACHINES, 1)
        })

    def test_the_trial_forms_a_cluster_that_prometheus_watches(self) -> None:
        services = self.services("trial.yaml")
        nodes = {name: service for name, service in services.items() if "profiles" not in service}
        self.assertEqual(len({source(node, "/var/lib/tandem") for node in nodes.values()}), 3)
        for name in ("prometheus.yml", "alerts.yml"):
            shutil.copy(source(services["prometheus"], f"/etc/prometheus/{name}"), self.folder / name)
        [key] = services["prometheus"]["secrets"]
        self.assertEqual(key["target"], "/etc/prometheus/metrics.key")
        (self.folder / "metrics.key").write_text("tdm_key\n")
        run("promtool", "check", "config", self.folder / "prometheus.yml")
        for node in nodes.values():
            [port] = node["ports"]
            self.assertIn(f'"{port["host_ip"]}:{port["published"]}"', (self.folder / "prometheus.yml").read_text())
        self.cluster(nodes)


def source(service: Any, target: str) -> str:
    [volume] = [it for it in service["volumes"] if it["target"] == target]
    return str(volume["source"])


if __name__ == "__main__":
    unittest.main()
