// clang --target=wasm32 -O2 -nostdlib -Wl,--no-entry -o affordable.wasm affordable.c
#include <stdbool.h>
#include <stdint.h>

__attribute__((export_name("matches")))
void matches(int32_t count, bool* results, const double* price, const int64_t* discount, double budget) {
  for (int32_t i = 0; i < count; i++) results[i] = price[i] * (100 - discount[i]) / 100 <= budget;
}
