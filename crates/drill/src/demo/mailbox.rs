//! The demonstration's mail server, which its contact form needs for answers: an IMAP folder that is always empty, and
//! SMTP that accepts every mail and drops it.

use std::io::{self, BufRead as _, BufReader, Write as _};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::thread;

type Protocol = fn(&TcpStream) -> io::Result<()>;

/// The ports in the shipped configuration, and what answers there.
const SHIPPED: [(&str, u16, Protocol); 2] = [("imap_port", 1143, imap), ("smtp_port", 1025, smtp)];

/// Starts the servers that a configuration names, on loopback. Returns it with their real ports.
pub(super) fn serve(mut centre: String) -> io::Result<String> {
    for (key, port, protocol) in SHIPPED {
        let shipped = format!("{key} = {port}");
        if centre.contains(&shipped) {
            let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
            centre =
                centre.replace(&shipped, &format!("{key} = {}", listener.local_addr()?.port()));
            thread::spawn(move || {
                for stream in listener.incoming().map_while(Result::ok) {
                    thread::spawn(move || protocol(&stream));
                }
            });
        }
    }
    Ok(centre)
}

fn imap(mut stream: &TcpStream) -> io::Result<()> {
    stream.write_all(b"* OK demo\r\n")?;
    for line in BufReader::new(stream).lines() {
        let line = line?;
        let (tag, command) = line.split_once(' ').unwrap_or_default();
        if command.starts_with("SELECT") {
            stream.write_all(b"* 0 EXISTS\r\n* OK [UIDVALIDITY 1]\r\n* OK [UIDNEXT 1]\r\n")?;
        }
        write!(stream, "{tag} OK done\r\n")?;
    }
    Ok(())
}

fn smtp(mut stream: &TcpStream) -> io::Result<()> {
    stream.write_all(b"220 demo\r\n")?;
    let mut is_in_mail = false;
    for line in BufReader::new(stream).split(b'\n') {
        let line = line?;
        is_in_mail &= line != b".\r";
        if !is_in_mail {
            is_in_mail = line == b"DATA\r";
            stream.write_all(if is_in_mail { b"354 go on\r\n" } else { b"250 ok\r\n" })?;
        }
    }
    Ok(())
}
