"""The files that the Helm chart gives its pods and Prometheus, without Helm. `make test` runs this."""

import unittest
from pathlib import Path

from support import CLUSTER_TOML, ROOT, SECRETS, Case, run, write_secrets

CHART = ROOT / "packaging/helm/tandem"


class ChartFiles(Case):
    def test_the_files_are_copies_and_not_links(self) -> None:
        """Helm reads only the chart's own folder, and archives and some checkouts turn a link into a line of text."""
        self.assertEqual([path for path in CHART.rglob("*") if path.is_symlink()], [])
        originals = [ROOT / "grafana/alerts.yml", CLUSTER_TOML, ROOT / "grafana/dashboard.json"]
        self.assertEqual(sorted(path.name for path in (CHART / "files").iterdir()), [path.name for path in originals])
        for original in originals:
            copy = CHART / "files" / original.name
            self.assertTrue(copy.read_bytes() == original.read_bytes(), f"{copy} is outdated: run `make generated`")

    def test_a_pod_accepts_the_configuration(self) -> None:
        """With the secrets' folder and the environment that the templates give the second of three pods."""
        write_secrets(Path("/run/tandem-secrets"), SECRETS)
        config = self.folder / "node.toml"
        config.write_text((CHART / "files/cluster.toml").read_text().replace("/run/secrets/", "/run/tandem-secrets/"))
        hosts = {number: f"tandem-{number}.tandem-nodes.default.svc.cluster.local" for number in (1, 2, 3)}
        members = (f'{{ address = "{host}:7000", http = "{host}:8080", id = {number} }}' for number, host in hosts.items())
        env = {
            "TANDEM_CONFIG": str(config),
            "TANDEM__NODE__ID": "2",
            "TANDEM__NODE__DRAIN_SECONDS": "30",
            "TANDEM__CLUSTER__MEMBER": f"[{', '.join(members)}]",
        }
        self.assertIn("are valid", run("tandem", "check", env=env))


if __name__ == "__main__":
    unittest.main()
