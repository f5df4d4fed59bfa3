//! Takes the network, the node's files and its privileges from one thread, and so from every process that it starts.
//!
//! Seccomp and Landlock need neither root nor namespaces, which the systemd unit forbids. Both act on the calling thread
//! only, so no code has to run between `fork` and `exec`.

use std::collections::BTreeMap;
use std::path::Path;

use landlock::{
    ABI, Access as _, AccessFs, Ruleset, RulesetAttr as _, RulesetCreatedAttr as _, RulesetStatus,
    Scope, make_bitflags, path_beneath_rules,
};
use rustix::thread::{CapabilitySet, CapabilitySets, set_capabilities};
use seccompiler::{
    BpfProgram, SeccompAction, SeccompCmpArgLen, SeccompCmpOp, SeccompCondition, SeccompFilter,
    SeccompRule,
};

type Failure = Box<dyn std::error::Error>;

/// Programs, libraries, fonts and their settings. The rest of /etc has the node's secrets.
const READABLE: &str = "/usr/bin /usr/lib /usr/lib64 /usr/share /usr/local/bin /usr/local/lib \
    /usr/local/share /bin /lib /lib64 /etc/fonts /etc/libreoffice /etc/ld.so.cache /etc/passwd \
    /etc/nsswitch.conf /etc/localtime /var/cache/fontconfig /var/lib/libreoffice \
    /var/spool/libreoffice /dev/urandom /sys/devices/system/cpu";

/// On x86-64 each system call has a second number with this bit.
const X32: i64 = 0x4000_0000;

/// Confines this thread for good. Returns whether the kernel also restricts access to files.
pub(super) fn this_thread(folder: &Path, program: &Path) -> Result<bool, Failure> {
    // It fails only if the priority is lower already.
    let _lowered = rustix::process::setpriority_process(None, 10);
    let are_files_restricted = restrict_files(folder, program)?;
    let none = CapabilitySet::empty();
    set_capabilities(None, CapabilitySets { effective: none, permitted: none, inheritable: none })?;
    forbid_network()?;
    Ok(are_files_restricted)
}

fn restrict_files(folder: &Path, program: &Path) -> Result<bool, Failure> {
    let abi = ABI::V6;
    // No links or pipes, because the node reads what is left in the folder.
    let own = make_bitflags!(AccessFs::{
        ReadFile | ReadDir | WriteFile | Truncate | MakeReg | MakeDir | RemoveFile | RemoveDir | Refer
    });
    let readable = READABLE.split(' ').map(Path::new).chain([program]);
    let status = Ruleset::default()
        .handle_access(AccessFs::from_all(abi))?
        .scope(Scope::from_all(abi))?
        .create()?
        .add_rules(path_beneath_rules(readable, AccessFs::from_read(abi)))?
        .add_rules(path_beneath_rules([folder, Path::new("/dev/null")], own))?
        .restrict_self()?;
    Ok(status.ruleset != RulesetStatus::NotEnforced)
}

fn forbid_network() -> Result<(), Failure> {
    let when = |argument, comparison, value: i32| {
        let size = SeccompCmpArgLen::Dword;
        SeccompRule::new(vec![SeccompCondition::new(argument, size, comparison, value as u64)?])
    };
    // Only local stream sockets are left, and they cannot connect. SOCK_RAW has the bit of SOCK_DGRAM.
    let sockets = vec![
        when(0, SeccompCmpOp::Ne, libc::AF_UNIX)?,
        when(1, SeccompCmpOp::MaskedEq(libc::SOCK_DGRAM as u64), libc::SOCK_DGRAM)?,
    ];
    answer(&[libc::SYS_socket, libc::SYS_socketpair], &sockets, libc::EACCES)?;
    let always = [libc::SYS_connect, libc::SYS_io_uring_setup, libc::SYS_ptrace, libc::SYS_setsid];
    answer(&always, &[], libc::EACCES)?;
    // LibreOffice does not start unless it believes that it listens on a socket in /tmp.
    answer(&[libc::SYS_bind, libc::SYS_listen], &[], 0)
}

/// Makes these system calls do nothing and return `errno` if a rule matches, or always if there are no rules.
fn answer(calls: &[i64], rules: &[SeccompRule], errno: i32) -> Result<(), Failure> {
    let numbers = calls.iter().flat_map(|call| [*call, call | X32]);
    let rules: BTreeMap<_, _> = numbers.map(|call| (call, rules.to_vec())).collect();
    let (action, machine) =
        (SeccompAction::Errno(errno as u32), std::env::consts::ARCH.try_into()?);
    let filter = SeccompFilter::new(rules, SeccompAction::Allow, action, machine)?;
    Ok(seccompiler::apply_filter(&BpfProgram::try_from(filter)?)?)
}
