cmake_minimum_required(VERSION 3.20)
project(diagon CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
set(CMAKE_CXX_FLAGS_RELEASE "-O3 -g1 -fno-omit-frame-pointer")
set(CMAKE_CXX_FLAGS_ASAN "-O1 -g -fno-omit-frame-pointer -fsanitize=address,undefined -fno-sanitize-recover=all")
set(CMAKE_CXX_FLAGS_FUZZ "-O1 -g -fno-omit-frame-pointer -fsanitize=address,undefined,fuzzer-no-link -fno-sanitize-recover=all")
set(CMAKE_CXX_FLAGS_TSAN "-O1 -g -fno-omit-frame-pointer -fsanitize=thread")

if(CMAKE_SYSTEM_PROCESSOR MATCHES "x86_64|AMD64")
  # SSE 4.2 and POPCNT, which every CPU since 2009 has. Wider vectors are selected at run time, see postings/kernels.h.
  add_compile_options(-march=x86-64-v2)
endif()

find_program(CCACHE ccache)
if(CCACHE)
  # With paths relative to the work tree, all clones on a machine share the cache.
  get_filename_component(root ${CMAKE_CURRENT_SOURCE_DIR}/../../../.. ABSOLUTE)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${root} CCACHE_NOHASHDIR=1 ${CCACHE})
endif()

find_package(simdjson REQUIRED)
find_package(ICU REQUIRED COMPONENTS uc i18n)
find_package(Threads REQUIRED)
find_package(Protobuf REQUIRED)
find_path(XXHASH_INCLUDE xxhash.h REQUIRED)
find_library(ZSTD_LIBRARY zstd REQUIRED)
find_library(STEMMER_LIBRARY stemmer REQUIRED)
find_library(SODIUM_LIBRARY sodium REQUIRED)
find_path(HWY_INCLUDE hwy/highway.h REQUIRED)
find_library(HWY_LIBRARY hwy REQUIRED)

# The protobuf messages, for the lite runtime without descriptors and reflection.
set(proto_root ${CMAKE_CURRENT_SOURCE_DIR}/../../../../libraries/protocol/src/main/proto)
set(proto_out ${CMAKE_CURRENT_BINARY_DIR}/proto)
set(proto_sources)
file(MAKE_DIRECTORY ${proto_out})
# The engine does not need the messages between masters and coordinators.
file(GLOB protos CONFIGURE_DEPENDS ${proto_root}/diagon/v1/*.proto)
list(FILTER protos INCLUDE REGEX "/(aggregation|common|mapping|partial_aggregation|profile|query|restriction|script|search|shard|spelling|write)\\.proto$")
foreach(source ${protos})
  get_filename_component(name ${source} NAME_WE)
  set(generated ${proto_out}/diagon/v1/${name}.pb.cc ${proto_out}/diagon/v1/${name}.pb.h)
  add_custom_command(
    OUTPUT ${generated}
    COMMAND ${Protobuf_PROTOC_EXECUTABLE} -I ${proto_root} --cpp_out=lite:${proto_out} --dependency_out=${proto_out}/${name}.d diagon/v1/${name}.proto
    DEPENDS ${source}
    DEPFILE ${proto_out}/${name}.d)
  list(APPEND proto_sources ${generated})
endforeach()
add_library(diagon_proto OBJECT ${proto_sources})
target_include_directories(diagon_proto SYSTEM PUBLIC ${proto_out})
target_compile_options(diagon_proto PRIVATE -fvisibility=hidden)
target_link_libraries(diagon_proto PUBLIC ${Protobuf_LITE_LIBRARIES})

set(folders abi aggregate analysis base columns geo mapping postings query search segment shard store values vectors)
set(sources)
foreach(folder ${folders})
  file(GLOB_RECURSE found CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/*.cpp)
  list(APPEND sources ${found})
endforeach()

# All objects, for the shared library and for the tests, which call functions behind the C ABI.
add_library(diagon_objects OBJECT ${sources})
target_include_directories(diagon_objects PUBLIC ${CMAKE_CURRENT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/include)
target_include_directories(diagon_objects SYSTEM PUBLIC ${XXHASH_INCLUDE} ${HWY_INCLUDE})
# -Wno-restrict: gcc 12 has false positives for string concatenation (gcc bug 105651).
# -ffp-contract=off: scores must be the same on CPUs with and without fused multiply-add.
target_compile_options(diagon_objects PRIVATE -ffp-contract=off -Wall -Wextra -Wshadow -Werror $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict> -fvisibility=hidden -fvisibility-inlines-hidden)
target_compile_definitions(diagon_objects PUBLIC XXH_INLINE_ALL)
target_link_libraries(diagon_objects PUBLIC diagon_proto simdjson::simdjson ICU::uc ICU::i18n ${ZSTD_LIBRARY} ${STEMMER_LIBRARY} ${SODIUM_LIBRARY} ${HWY_LIBRARY} Threads::Threads)

add_library(diagon SHARED $<TARGET_OBJECTS:diagon_objects> $<TARGET_OBJECTS:diagon_proto>)
target_link_libraries(diagon PRIVATE diagon_objects -Wl,--no-undefined -Wl,--exclude-libs,ALL)

option(DIAGON_TESTS "Build the tests" ON)
if(DIAGON_TESTS)
  enable_testing()
  find_package(GTest REQUIRED)
  include(GoogleTest)
  file(GLOB_RECURSE test_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/../../test/cpp/*.cpp)
  if(test_sources)
    add_executable(diagon_tests ${test_sources} $<TARGET_OBJECTS:diagon_objects> $<TARGET_OBJECTS:diagon_proto>)
    target_include_directories(diagon_tests PRIVATE ${CMAKE_CURRENT_SOURCE_DIR}/../../test/cpp)
    # Its requests and shards are those of the fuzz target.
    set_property(SOURCE ${CMAKE_CURRENT_SOURCE_DIR}/../../test/cpp/search/random_requests_test.cpp
                 PROPERTY INCLUDE_DIRECTORIES ${CMAKE_CURRENT_SOURCE_DIR}/../../fuzz/cpp)
    # -Wno-dangling-else: EXPECT_* under an if without braces is not ambiguous.
    # -Wno-maybe-uninitialized: gcc 12 has false positives in <regex> with sanitizers.
    target_compile_options(diagon_tests PRIVATE -Wall -Wextra -Werror -Wno-dangling-else $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict>
                                                $<$<CONFIG:Asan,Tsan>:-Wno-maybe-uninitialized>)
    target_link_libraries(diagon_tests PRIVATE diagon_objects GTest::gtest GTest::gtest_main)
    gtest_discover_tests(diagon_tests DISCOVERY_TIMEOUT 60)
  endif()
endif()

# Fuzz targets for all input from outside the process. They need clang, and -DCMAKE_BUILD_TYPE=Fuzz -DDIAGON_TESTS=OFF -DDIAGON_FUZZ=ON.
option(DIAGON_FUZZ "Build the fuzz targets" OFF)
if(DIAGON_FUZZ)
  foreach(target request document segment commit)
    add_executable(${target}_fuzz ${CMAKE_CURRENT_SOURCE_DIR}/../../fuzz/cpp/${target}_fuzz.cpp $<TARGET_OBJECTS:diagon_objects>
                                  $<TARGET_OBJECTS:diagon_proto>)
    target_include_directories(${target}_fuzz PRIVATE ${CMAKE_CURRENT_SOURCE_DIR}/../../test/cpp)
    target_link_libraries(${target}_fuzz PRIVATE diagon_objects)
    target_link_options(${target}_fuzz PRIVATE -fsanitize=fuzzer)
  endforeach()
endif()

option(DIAGON_BENCHMARKS "Build the micro-benchmarks" OFF)
if(DIAGON_BENCHMARKS)
  find_package(benchmark REQUIRED)
  file(GLOB_RECURSE bench_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/../../bench/cpp/*.cpp)
  add_executable(diagon_bench ${bench_sources} $<TARGET_OBJECTS:diagon_objects> $<TARGET_OBJECTS:diagon_proto>)
  target_link_libraries(diagon_bench PRIVATE diagon_objects benchmark::benchmark benchmark::benchmark_main)
endif()

# Counts the instructions of searches. They depend on the compiler options, but not on the machine, because valgrind supports no vectors wider than AVX2.
find_program(VALGRIND valgrind)
find_path(CALLGRIND_INCLUDE valgrind/callgrind.h)
if(DIAGON_TESTS AND VALGRIND AND CALLGRIND_INCLUDE AND CMAKE_BUILD_TYPE STREQUAL "Release")
  add_executable(diagon_instructions ${CMAKE_CURRENT_SOURCE_DIR}/../../instructions/cpp/instructions.cpp $<TARGET_OBJECTS:diagon_objects>
                                     $<TARGET_OBJECTS:diagon_proto>)
  target_include_directories(diagon_instructions SYSTEM PRIVATE ${CALLGRIND_INCLUDE})
  target_compile_options(diagon_instructions PRIVATE -Wall -Wextra -Werror $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict>)
  target_link_libraries(diagon_instructions PRIVATE diagon_objects)
  add_test(NAME Instructions.AreNotManyMoreThanOnRecord
           COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/../../../test-instructions $<TARGET_FILE:diagon_instructions>)
  set_tests_properties(Instructions.AreNotManyMoreThanOnRecord PROPERTIES SKIP_RETURN_CODE 77)
endif()
