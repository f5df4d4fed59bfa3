//! The functions of libspandsp 0.0.6 and of the libtiff that it links, loaded at run time.

use std::ffi::{c_char, c_int, c_void};
use std::sync::LazyLock;

use anyhow::anyhow;

/// A pointer to a state that the library owns.
pub(crate) type Handle = *mut c_void;

/// `t38_tx_packet_handler_t`: the core, our data, the packet, its length, and how often to send it.
pub(crate) type PacketHandler =
    unsafe extern "C" fn(Handle, Handle, *const u8, c_int, c_int) -> c_int;

/// `t30_stats_t`.
#[derive(Clone, Copy, Debug, Default)]
#[repr(C)]
pub(crate) struct Statistics {
    pub(crate) bit_rate: c_int,
    pub(crate) ecm: c_int,
    pub(crate) pages_sent: c_int,
    pub(crate) pages_received: c_int,
    _image: [c_int; 7],
    pub(crate) bad_rows: c_int,
    _errors: [c_int; 2],
    pub(crate) status: c_int,
    /// Room for the fields that the header has disabled.
    _spare: [c_int; 8],
}

macro_rules! functions {
    ($($name:ident($($argument:tt)*) $(-> $result:ty)?;)*) => {
        #[derive(Debug)]
        #[expect(non_snake_case, reason = "the names are the libraries' own")]
        pub(crate) struct Library {
            $(pub(crate) $name: unsafe extern "C" fn($($argument)*) $(-> $result)?,)*
            _loaded: libloading::Library,
        }

        fn load() -> Result<Library, libloading::Error> {
            // SAFETY: the signatures are those of the headers for this soname, and the library is never unloaded.
            unsafe {
                let loaded = libloading::Library::new("libspandsp.so.2")?;
                Ok(Library { $($name: *loaded.get(stringify!($name))?,)* _loaded: loaded })
            }
        }
    };
}

functions! {
    fax_init(Handle, c_int) -> Handle;
    fax_free(Handle) -> c_int;
    fax_get_t30_state(Handle) -> Handle;
    fax_rx(Handle, *mut i16, c_int) -> c_int;
    fax_tx(Handle, *mut i16, c_int) -> c_int;
    t38_terminal_init(Handle, c_int, PacketHandler, Handle) -> Handle;
    t38_terminal_free(Handle) -> c_int;
    t38_terminal_get_t30_state(Handle) -> Handle;
    t38_terminal_get_t38_core_state(Handle) -> Handle;
    t38_terminal_send_timeout(Handle, c_int) -> c_int;
    t38_core_rx_ifp_packet(Handle, *const u8, c_int, u16) -> c_int;
    t30_set_tx_ident(Handle, *const c_char) -> c_int;
    t30_get_rx_ident(Handle) -> *const c_char;
    t30_set_tx_file(Handle, *const c_char, c_int, c_int);
    t30_set_rx_file(Handle, *const c_char, c_int);
    t30_set_ecm_capability(Handle, c_int) -> c_int;
    t30_set_supported_modems(Handle, c_int) -> c_int;
    t30_set_supported_compressions(Handle, c_int) -> c_int;
    t30_get_transfer_statistics(Handle, *mut Statistics);
    t30_call_active(Handle) -> c_int;
    t30_terminate(Handle);
    t30_completion_code_to_str(c_int) -> *const c_char;
    TIFFOpen(*const c_char, *const c_char) -> Handle;
    TIFFClose(Handle);
    TIFFSetDirectory(Handle, u32) -> c_int;
    TIFFWriteDirectory(Handle) -> c_int;
    TIFFGetField(Handle, u32, ...) -> c_int;
    TIFFSetField(Handle, u32, ...) -> c_int;
    TIFFScanlineSize(Handle) -> isize;
    TIFFReadScanline(Handle, *mut u8, u32, u16) -> c_int;
    TIFFWriteScanline(Handle, *mut u8, u32, u16) -> c_int;
}

pub(crate) fn library() -> anyhow::Result<&'static Library> {
    static LIBRARY: LazyLock<Result<Library, libloading::Error>> = LazyLock::new(load);
    LIBRARY
        .as_ref()
        .map_err(|error| anyhow!("fax needs the package libspandsp2 on this node ({error})"))
}
