//! `tandem certificate`: an authority of one's own and a certificate for the nodes, to try HTTPS.

use std::collections::BTreeSet;
use std::path::PathBuf;

use clap::Args;
use tandem_http::https::authority::{make, names_of};

use super::screen;

#[derive(Debug, Args)]
pub(super) struct Arguments {
    /// The configuration whose nodes get the certificate.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// A further name or address under which a browser opens the desk.
    #[arg(long = "name", value_name = "NAME")]
    names: Vec<String>,
    /// The folder with the authority. The same one again gives a new certificate of the same authority, which signs only for the
    /// names that it was made for.
    #[arg(long, value_name = "DIR", default_value = "https")]
    folder: PathBuf,
}

impl Arguments {
    pub(super) fn run(self) -> anyhow::Result<()> {
        let config = super::load(self.config.clone().or_else(super::init::named).as_ref())?;
        let mut names: BTreeSet<String> = names_of(&config);
        names.extend(self.names);
        let made = make(&self.folder, &names)?;
        let folder = self.folder.canonicalize()?;
        let at = |file: &PathBuf| folder.join(file.file_name().unwrap_or_default());
        let (authority, certificate, key) =
            (at(&made.authority), at(&made.certificate), at(&made.key));
        let which = if made.is_known { "the authority of before" } else { "a new authority" };
        let names: Vec<String> = names.into_iter().collect();
        screen::say(&format!("There is a certificate of {which} for {}.\n", names.join(", ")));
        screen::say("In the configuration of every node that it is for, with both files on it:\n");
        screen::say(&format!(
            "  [https]\n  certificate = {:?}\n  key = {:?}\n",
            certificate.display().to_string(),
            key.display().to_string()
        ));
        let authority = authority.display();
        screen::say(&format!(
            "Browsers warn until their machine trusts {authority}:\n\x20 Debian, Ubuntu  cp \
             {authority} /usr/local/share/ca-certificates/tandem.crt && \
             update-ca-certificates\n\x20 Windows         certutil -addstore Root \
             authority.pem\n\x20 macOS           security add-trusted-cert -d -k \
             /Library/Keychains/System.keychain authority.pem\n\x20 Firefox         Settings, \
             Certificates, Authorities, Import\n\x20 Chromium, Linux certutil -d \
             sql:$HOME/.pki/nssdb -A -t C,, -n tandem -i {authority}\n\x20 tandem          \
             SSL_CERT_FILE={authority} tandem ctl --server https://…\n\nKeep authority.key secret: \
             anybody who has it can pretend to be these nodes to those machines."
        ));
        Ok(())
    }
}
