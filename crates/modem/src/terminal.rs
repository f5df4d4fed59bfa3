//! A fax terminal of libspandsp behind safe methods, for audio or for T.38. Its only clock is the samples that it is given.

use std::cell::RefCell;
use std::ffi::{CStr, CString, c_char, c_int};
use std::ptr::null_mut;
use std::rc::Rc;

use anyhow::ensure;

use crate::library::{Handle, Library, Statistics, library};
use crate::tiff::Document;

/// Samples in a tick of 20 ms.
pub(crate) const TICK_SAMPLES: usize = 160;

/// Characters of a station ID (T.30 §5.3.6.2.4).
const STATION_ID_MAX: usize = 20;

// `T30_SUPPORT_…` in t30.h.
const V27TER: c_int = 0x01;
const V29: c_int = 0x02;
const V17: c_int = 0x04;
const T4_1D_AND_2D: c_int = 0x02 | 0x04;
const T6: c_int = 0x08;

/// IFP packets, each with the number of times that it is to be sent.
type Packets = Vec<(Vec<u8>, usize)>;

#[derive(Clone, Debug)]
pub(crate) struct Settings {
    pub(crate) sends: bool,
    pub(crate) station_id: String,
    pub(crate) bit_rate_max: u32,
    pub(crate) ecm: bool,
}

/// The T.30 procedure of either kind of terminal. It owns the terminal's state.
#[derive(Debug)]
pub(crate) struct Procedure {
    c: &'static Library,
    terminal: Handle,
    t30: Handle,
    free: unsafe extern "C" fn(Handle) -> c_int,
}

#[derive(Debug)]
pub(crate) struct AudioTerminal {
    procedure: Procedure,
}

#[derive(Debug)]
pub(crate) struct T38Terminal {
    /// It points to `packets`, so it is dropped first.
    procedure: Procedure,
    packets: Rc<RefCell<Packets>>,
}

impl AudioTerminal {
    pub(crate) fn new(settings: &Settings, document: &Document) -> anyhow::Result<Self> {
        let c = library()?;
        // SAFETY: a null pointer asks the library to allocate, and the result is checked.
        let procedure = unsafe {
            let terminal = (c.fax_init)(null_mut(), settings.sends.into());
            ensure!(!terminal.is_null(), "the modem is out of memory");
            Procedure { c, terminal, t30: (c.fax_get_t30_state)(terminal), free: c.fax_free }
        };
        procedure.configure(settings, document);
        Ok(Self { procedure })
    }

    pub(crate) fn procedure(&self) -> &Procedure {
        &self.procedure
    }

    pub(crate) fn receive(&mut self, pcm: &mut [i16]) {
        let Procedure { c, terminal, .. } = self.procedure;
        for chunk in pcm.chunks_mut(TICK_SAMPLES) {
            // SAFETY: the terminal lives, and the length is the buffer's.
            unsafe { (c.fax_rx)(terminal, chunk.as_mut_ptr(), chunk.len() as c_int) };
        }
    }

    pub(crate) fn tick(&mut self) -> Vec<i16> {
        let Procedure { c, terminal, .. } = self.procedure;
        let mut pcm = vec![0; TICK_SAMPLES];
        // SAFETY: the terminal lives, and the length is the buffer's.
        unsafe { (c.fax_tx)(terminal, pcm.as_mut_ptr(), TICK_SAMPLES as c_int) };
        pcm
    }
}

impl T38Terminal {
    /// The library's defaults are version 0 and a transferred training check, as our SDP says.
    pub(crate) fn new(settings: &Settings, document: &Document) -> anyhow::Result<Self> {
        let (c, packets) = (library()?, Rc::<RefCell<Packets>>::default());
        let data = Rc::as_ptr(&packets).cast_mut().cast();
        // SAFETY: a null pointer asks the library to allocate, the result is checked, and `packets` outlives it.
        let procedure = unsafe {
            let terminal = (c.t38_terminal_init)(null_mut(), settings.sends.into(), collect, data);
            ensure!(!terminal.is_null(), "the modem is out of memory");
            let t30 = (c.t38_terminal_get_t30_state)(terminal);
            Procedure { c, terminal, t30, free: c.t38_terminal_free }
        };
        procedure.configure(settings, document);
        Ok(Self { procedure, packets })
    }

    pub(crate) fn procedure(&self) -> &Procedure {
        &self.procedure
    }

    pub(crate) fn receive(&mut self, sequence: u16, packet: &[u8]) {
        let Procedure { c, terminal, .. } = self.procedure;
        // SAFETY: the terminal lives, and the length is the packet's.
        unsafe {
            let core = (c.t38_terminal_get_t38_core_state)(terminal);
            (c.t38_core_rx_ifp_packet)(core, packet.as_ptr(), packet.len() as c_int, sequence);
        }
    }

    pub(crate) fn tick(&mut self) -> Packets {
        let Procedure { c, terminal, .. } = self.procedure;
        // SAFETY: the terminal lives.
        unsafe { (c.t38_terminal_send_timeout)(terminal, TICK_SAMPLES as c_int) };
        self.packets.take()
    }
}

impl Procedure {
    pub(crate) fn statistics(&self) -> Statistics {
        let mut statistics = Statistics::default();
        // SAFETY: the state lives, and `Statistics` has the layout of `t30_stats_t`.
        unsafe { (self.c.t30_get_transfer_statistics)(self.t30, &raw mut statistics) };
        statistics
    }

    pub(crate) fn is_active(&self) -> bool {
        // SAFETY: the state lives.
        unsafe { (self.c.t30_call_active)(self.t30) != 0 }
    }

    pub(crate) fn remote_id(&self) -> String {
        // SAFETY: the state lives, and the result is null or a C string within it.
        unsafe { text((self.c.t30_get_rx_ident)(self.t30)) }
    }

    /// Ends the procedure if it is still active, and says why it has failed.
    pub(crate) fn terminate(&self) -> Option<String> {
        // SAFETY: the state lives, and the library's messages are static C strings.
        unsafe {
            (self.c.t30_terminate)(self.t30);
            let status = self.statistics().status;
            (status != 0).then(|| text((self.c.t30_completion_code_to_str)(status)))
        }
    }

    fn configure(&self, settings: &Settings, document: &Document) {
        let Self { c, t30, .. } = *self;
        let printable = settings.station_id.bytes().filter(|byte| (b' '..=b'~').contains(byte));
        let id = CString::new(printable.take(STATION_ID_MAX).collect::<Vec<_>>()).expect("no NUL");
        let modems = match settings.bit_rate_max {
            14_400.. => V27TER | V29 | V17,
            9_600.. => V27TER | V29,
            _ => V27TER,
        };
        // SAFETY: the state lives, and the library copies the strings.
        unsafe {
            (c.t30_set_tx_ident)(t30, id.as_ptr());
            (c.t30_set_supported_modems)(t30, modems);
            (c.t30_set_ecm_capability)(t30, settings.ecm.into());
            (c.t30_set_supported_compressions)(
                t30,
                T4_1D_AND_2D | if settings.ecm { T6 } else { 0 },
            );
            if settings.sends {
                (c.t30_set_tx_file)(t30, document.path.as_ptr(), -1, -1);
            } else {
                (c.t30_set_rx_file)(t30, document.path.as_ptr(), -1);
            }
        }
    }
}

impl Drop for Procedure {
    fn drop(&mut self) {
        // SAFETY: `free` belongs to the terminal's kind, and is called only here.
        unsafe { (self.free)(self.terminal) };
    }
}

unsafe extern "C" fn collect(
    _: Handle,
    data: Handle,
    packet: *const u8,
    length: c_int,
    count: c_int,
) -> c_int {
    // SAFETY: `data` is what `T38Terminal::new` has passed, and the library gives a packet with its length.
    let (packets, packet) = unsafe {
        (&*data.cast::<RefCell<Packets>>(), std::slice::from_raw_parts(packet, length as usize))
    };
    packets.borrow_mut().push((packet.to_vec(), (count & 0xFF) as usize));
    0
}

/// `pointer` is null or a C string.
unsafe fn text(pointer: *const c_char) -> String {
    if pointer.is_null() {
        return String::new();
    }
    // SAFETY: the caller promises it.
    let text = unsafe { CStr::from_ptr(pointer) }.to_string_lossy();
    text.trim().chars().filter(|character| !character.is_control()).collect()
}
