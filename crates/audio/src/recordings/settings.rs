//! How the configuration of a node sets up its recordings.

use std::sync::Arc;
use std::time::Duration;

use tandem_files::Files;
use tandem_settings::config::Config;
use tandem_settings::config::sections::Recording;
use tandem_settings::private;

use super::{Catalog, Converting, OpenError, PartId, Recordings};

impl Recordings {
    /// Opens those of the node with this configuration.
    ///
    /// # Errors
    /// The folder or the index cannot be used.
    pub fn of_config(
        config: &Config,
        files: Arc<Files>,
        catalog: Arc<dyn Catalog>,
    ) -> Result<Arc<Self>, OpenError> {
        let data = &config.node.data;
        let Recording { sox, converted_mb_max, store_as, compress_after_seconds, .. } =
            config.recording.clone();
        let bytes_max = converted_mb_max.get() << 20;
        let compress_after = Duration::from_secs(compress_after_seconds.into());
        let converting =
            Converting { sox, bytes_max, store_as, compress_after, ..Converting::default() };
        let folder = config.recordings();
        if !folder.starts_with(data) {
            private::close_folder(&folder, |name| {
                name == crate::journal::FOLDER || PartId::parse(name).is_ok()
            });
        }
        Self::open(files, catalog, folder, data, converting)
    }
}
