#pragma once

// Compiles a function for AVX2 too. Its loops work value by value, so the results have the same bits. The loader
// selects the version before a sanitizer has started. The function must not throw.
#if defined(__x86_64__) && !defined(__clang__) && !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
#define DIAGON_ALSO_AVX2 [[gnu::target_clones("avx2", "default")]]
// The same for loops that shift by variables, which takes three steps without BMI2.
#define DIAGON_ALSO_BMI2 [[gnu::target_clones("bmi2", "default")]]
#else
#define DIAGON_ALSO_AVX2
#define DIAGON_ALSO_BMI2
#endif
