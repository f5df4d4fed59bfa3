//! A cluster as operators make it, by `tandem init` and `tandem init --join`. Each node's file then names
//! only the members that were there when it joined.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use super::super::{Node, fresh_directory, program, wait_until};
use super::{A_MINUTE, Cluster};

impl Cluster {
    /// So many nodes. `change` edits the first one's file, which the others inherit. The password of
    /// `admin` is the name, and so is that of the supervisor `sue`.
    pub fn by_init(prefix: &str, nodes: usize, change: impl Fn(String) -> String) -> Self {
        let folder = fresh_directory("init");
        assert!(init(&format!("{prefix}1"), &folder).status().unwrap().success());
        let file = folder.join("node.toml");
        let text = fs::read_to_string(&file).unwrap();
        // The callers of these tests have no passwords.
        let text = text.replace("require_authentication = true", "");
        let (others, _) = text.split_once("id = \"admin\"").unwrap();
        let people = "id = \"admin\"\npassword = \"admin\"\nrole = \"administrator\"\n\
                      [[agent]]\nid = \"sue\"\npassword = \"sue\"\nrole = \"supervisor\"\n";
        fs::write(&file, change(format!("{others}{people}"))).unwrap();
        let mut cluster = Self::of_one(prefix, file, &folder.join("data"));
        cluster.nodes[0].wait_ready();
        for node in 2..=nodes {
            cluster.join_by_init(node, 1, &[]).unwrap();
        }
        cluster
    }

    /// Starts node 1 with this file and data.
    pub fn of_one(prefix: &str, config: PathBuf, data: &Path) -> Self {
        let mut node = Node::start_in(&config, &format!("{prefix}1:8080"), data);
        node.wait_ready();
        Self { nodes: vec![node], configs: vec![config], prefix: prefix.to_owned() }
    }

    /// The file of a node.
    pub fn config(&self, node: usize) -> &Path {
        &self.configs[node - 1]
    }

    /// Runs `tandem init --join` on a new machine at the address of `node`, with an invitation of the node
    /// `at`. Fails with what the command says.
    pub fn join_by_init(&mut self, node: usize, at: usize, more: &[&str]) -> Result<(), String> {
        let invite =
            Command::new(program()).args(["invite", "--config"]).arg(self.config(at)).output();
        let said = String::from_utf8(invite.unwrap().stdout).unwrap();
        let invitation = said.split_whitespace().find(|word| word.len() > 40).unwrap();
        let folder = fresh_directory("init");
        let mut joins = init(&format!("{}{node}", self.prefix), &folder)
            .args(["--join", &format!("{}{at}", self.prefix)])
            .args(more)
            .env("TANDEM_INVITATION", invitation)
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let file = folder.join("node.toml");
        wait_until("the node is configured", A_MINUTE, || {
            fs::metadata(&file).is_ok_and(|file| file.len() > 0)
                || joins.try_wait().unwrap().is_some()
        });
        if file.exists() {
            let mut started =
                Node::start_in(&file, &self.http(node).to_string(), &folder.join("data"));
            started.wait_ready();
            let place = node - 1..node.min(self.nodes.len());
            self.nodes.splice(place.clone(), [started]);
            self.configs.splice(place, [file]);
        }
        let output = joins.wait_with_output().unwrap();
        output.status.success().then_some(()).ok_or(String::from_utf8(output.stderr).unwrap())
    }
}

fn init(address: &str, folder: &Path) -> Command {
    let mut command = Command::new(program());
    command.args(["init", "--address", address, "--folder"]).arg(folder);
    command.arg("--data").arg(folder.join("data")).stdin(Stdio::null()).stdout(Stdio::null());
    command
}
