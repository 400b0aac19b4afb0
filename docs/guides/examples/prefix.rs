// rustc --target wasm32-unknown-unknown --crate-type cdylib -O -C strip=symbols -o prefix.wasm prefix.rs
#![no_std]
use core::slice;

#[repr(C)]
pub struct Text {
    address: *const u8,
    length: usize,
}

impl Text {
    unsafe fn bytes(&self) -> &[u8] {
        slice::from_raw_parts(self.address, self.length)
    }
}

/// Scores each name by the number of bytes at its start that it shares with the wanted one.
#[no_mangle]
pub unsafe extern "C" fn score(count: usize, results: *mut f64, names: *const Text, wanted: &Text) {
    let results = slice::from_raw_parts_mut(results, count);
    for (result, name) in results.iter_mut().zip(slice::from_raw_parts(names, count)) {
        *result = name.bytes().iter().zip(wanted.bytes()).take_while(|(a, b)| a == b).count() as f64;
    }
}

#[panic_handler]
fn panic(_: &core::panic::PanicInfo) -> ! {
    core::arch::wasm32::unreachable()
}
