//! Keeps the cluster's secret out of backups, because it opens the sealed keys and secret input that they hold.

use toml_edit::{DocumentMut, Item, value};

/// A node's file that names a file in place of a secret written into it. A restore fills that file with a new secret.
pub(super) fn without_cluster_secret(text: &str) -> String {
    let Ok(mut file) = text.parse::<DocumentMut>() else { return text.to_owned() };
    let Some(cluster) = file.get_mut("cluster").and_then(Item::as_table_like_mut) else {
        return text.to_owned();
    };
    cluster.remove("other_secret");
    if cluster.remove("secret").is_some() {
        cluster.insert("secret_file", value("cluster.secret"));
    }
    file.to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_secrets_that_are_written_into_the_file_are_replaced() {
        let inline = "[cluster]\nsecret = 'one'\nother_secret = 'two'\n";
        assert_eq!(without_cluster_secret(inline), "[cluster]\nsecret_file = \"cluster.secret\"\n");
        let named = "# Ours.\n[cluster]\nsecret_file = '/run/secret' # Mounted.\n";
        assert_eq!(without_cluster_secret(named), named);
    }
}
