//! The rows of attachments and prompts before, during and after their migration.

use tandem_center::directory::Role;
use tandem_center::{AgentId, Millis, Record, Wire};
use tandem_cluster::records::Records;
use tandem_store::deadlines::Deadlines;
use tandem_store::files::Files;
use tandem_store::jobs::{JobCommand, Jobs};
use tandem_store::{Catalog, Reader, json, record};

use super::*;
use crate::prompts::{Change, Content, Prompts};
use crate::{Row, Sink};

/// Rules whose command attaches a file to item 1.
struct Attach;

impl Rules for Attach {
    const NAME: &str = "attach";
    type Command = String;
    type Output = ();

    fn describe(hash: &String) -> (String, String) {
        ("attach".to_owned(), hash.clone())
    }

    fn apply(tx: &Transaction<'_>, hash: String) -> Result<(), Failure> {
        tx.attach_file(1, &hash)
    }
}

struct Site {
    records: Records,
    db: Connection,
    index: u64,
    now: u64,
    _folder: tempfile::TempDir,
}

impl Site {
    fn at_version_4() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("records.sqlite");
        let sink = Sink::new(Catalog::default().with(tandem_store::Handler::of::<Attach>()));
        let records = Records::open(&file, Box::new(sink)).unwrap();
        let db = Reader::new(&file).connect().unwrap();
        let mut site = Self { records, db, index: 0, now: 1_780_000_000_000, _folder: folder };
        site.write(&Record::Agreed { version: 4 });
        site
    }

    fn write(&mut self, record: &Record) {
        self.index += 1;
        self.records.write(&[(self.index, vec![Row::encode(record)])], self.index).unwrap();
    }

    fn run<R: Rules>(&mut self, command: &R::Command) {
        let ana = (AgentId::parse("ana").unwrap(), Role::Administrator);
        self.write(&record::<R>(Millis(self.now), Some(ana), command));
        assert_eq!(tandem_store::refusal(&self.db, self.index).unwrap(), None);
    }

    fn upload(&mut self, content: &[u8]) -> StoredFile {
        let file = StoredFile::of(content);
        file.parts(content).for_each(|part| self.run::<Files>(&part));
        file
    }

    fn put_prompt(&mut self, name: &str, change: Change) {
        self.run::<Prompts>(&(name.to_owned(), change));
    }

    /// What the job leader would store for the next step.
    fn prepare(&self) -> Moved {
        let file = |source: &Source| match source {
            Source::Attachment(hash) => files::content(&self.db, hash).unwrap().unwrap().0,
            Source::Prompt(name, _) => match prompts::content(&self.db, name).unwrap().unwrap() {
                Content::Bytes(bytes) => StoredFile::of(&bytes),
                Content::File(_) => panic!("{name} was moved already"),
            },
        };
        next(&self.db).unwrap().iter().map(|source| (source.clone(), file(source))).collect()
    }

    fn step(&mut self, moved: &Moved) {
        let job = jobs::unfinished(&self.db, FileMigration::KIND).unwrap().remove(0);
        self.run::<Jobs>(&JobCommand::step(&job, json(moved).as_bytes()));
    }

    /// Returns the number of files in each step.
    fn migrate(&mut self) -> Vec<usize> {
        self.run::<FileMigration>(&());
        let mut steps = Vec::new();
        while !jobs::unfinished(&self.db, FileMigration::KIND).unwrap().is_empty() {
            let moved = self.prepare();
            self.step(&moved);
            steps.push(moved.len());
        }
        steps
    }

    fn needed(&self) -> Vec<String> {
        Catalog::default().files(&self.db, "", usize::MAX).unwrap()
    }

    fn a_day_passes(&mut self) {
        self.now += 86_400_001;
        while tandem_store::deadlines::next(&self.db)
            .unwrap()
            .is_some_and(|due| due <= self.now as i64)
        {
            self.run::<Deadlines>(&());
        }
    }
}

fn sorted(files: &[&StoredFile]) -> Vec<String> {
    let mut hashes: Vec<String> = files.iter().map(|file| file.hash.clone()).collect();
    hashes.sort();
    hashes
}

#[test]
fn attached_files_move_in_bounded_steps_and_an_upload_follows_when_it_is_attached() {
    let mut site = Site::at_version_4();
    let large = site.upload(&vec![7; 5 << 20]);
    let small: Vec<StoredFile> = (0..17).map(|byte| site.upload(&[byte])).collect();
    let attached: Vec<&StoredFile> = small.iter().chain([&large]).collect();
    attached.iter().for_each(|file| site.run::<Attach>(&file.hash));
    let (late, abandoned) = (site.upload(b"late"), site.upload(b"abandoned"));
    assert_eq!((is_due(&site.db), site.needed()), (Ok(false), vec![]));

    site.write(&Record::Agreed { version: 5 });
    assert_eq!(site.migrate(), [1, 16, 1, 0]);
    assert_eq!(site.needed(), sorted(&attached));
    assert_eq!(files::content(&site.db, &large.hash), Ok(None));
    assert_eq!(files::describe(&site.db, &large.hash), Ok(Some(large.clone())));
    let needs =
        |site: &Site, file: &StoredFile| Catalog::default().needs_file(&site.db, &file.hash);
    assert_eq!((needs(&site, &large), needs(&site, &late)), (Ok(true), Ok(false)));
    assert_eq!(is_due(&site.db), Ok(false));

    site.run::<Attach>(&late.hash);
    assert_eq!(site.migrate(), [1, 0]);
    site.a_day_passes();
    assert_eq!(site.needed(), sorted(&[attached, vec![&late]].concat()));
    assert_eq!(files::describe(&site.db, &abandoned.hash), Ok(None));
    assert_eq!(site.db.prepare("SELECT 1 FROM file_part").unwrap().exists([]), Ok(false));
}

#[test]
fn a_prompt_that_is_replaced_during_its_migration_keeps_the_new_sound() {
    let mut site = Site::at_version_4();
    site.put_prompt("a.wav", Change::Bytes(Wire::from(&b"old"[..])));
    site.put_prompt("b.wav", Change::Bytes(Wire::from(&b"stays"[..])));
    site.write(&Record::Agreed { version: 5 });
    site.run::<FileMigration>(&());
    let (moved, new) = (site.prepare(), StoredFile::of(b"newer"));
    site.run::<Files>(&new.in_store());
    site.put_prompt("a.wav", Change::File(new.hash.clone()));
    site.step(&moved);
    let stays = StoredFile::of(b"stays");
    let content = |name| prompts::content(&site.db, name).unwrap().unwrap();
    let hashes = [&new, &stays].map(|file| Content::File(file.hash.clone()));
    assert_eq!(["a.wav", "b.wav"].map(content), hashes);
    let listed = prompts::list(&site.db).unwrap();
    assert_eq!(listed.iter().map(|prompt| prompt.bytes).collect::<Vec<_>>(), [5, 5]);

    site.put_prompt("b.wav", Change::Remove);
    site.a_day_passes();
    assert_eq!(site.needed(), [new.hash]);
}

#[test]
fn a_prompt_command_of_version_4_has_the_same_bytes() {
    let wire = Wire::from(&b"RIFF"[..]);
    let released = [None, Some(wire.clone())].map(|of| postcard::to_vec(&of).unwrap());
    assert_eq!(
        [Change::Remove, Change::Bytes(wire)].map(|of| postcard::to_vec(&of).unwrap()),
        released
    );
}
