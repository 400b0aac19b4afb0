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
set(CMAKE_CXX_FLAGS_RELEASE "-O3 -fno-omit-frame-pointer")
# Tests run the type Checked. All types but Release have assertions; -O2 wins back the time to compile them.
set(CMAKE_CXX_FLAGS_CHECKED "-O2 -fno-omit-frame-pointer")
set(CMAKE_CXX_FLAGS_COVERAGE "-O1 --coverage -fprofile-update=atomic")
set(CMAKE_CXX_FLAGS_ASAN "-O1 -g1 -fno-omit-frame-pointer -fsanitize=address,undefined -fno-sanitize-recover=all")
set(CMAKE_CXX_FLAGS_FUZZ "-O1 -g1 -fno-omit-frame-pointer -fsanitize=address,undefined,fuzzer-no-link -fno-sanitize-recover=all")
set(CMAKE_CXX_FLAGS_TSAN "-O1 -g1 -fno-omit-frame-pointer -fsanitize=thread")

if(CMAKE_SYSTEM_PROCESSOR MATCHES "x86_64|AMD64")
  # SSE 4.2 and POPCNT, which every CPU since 2009 has. Wider vectors are selected at run time, see postings/kernels.h.
  add_compile_options(-march=x86-64-v2)
else()
  # Hashes and orders of bytes must be the same as on x86-64.
  add_compile_options(-fsigned-char -Wno-psabi)
endif()

# gcc collects its garbage from 1 GB on instead of from 256 MB, which saves a twelfth of its time.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=524288>)

find_program(CCACHE ccache)
if(CCACHE)
  # With paths relative to the work tree, all clones on a machine share the cache.
  get_filename_component(root ${CMAKE_CURRENT_SOURCE_DIR}/../../../.. ABSOLUTE)
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${root} CCACHE_NOHASHDIR=1 ${CCACHE})
endif()

find_package(simdjson REQUIRED)
find_package(ICU REQUIRED COMPONENTS uc)
find_package(Threads REQUIRED)
find_package(Protobuf REQUIRED)
find_path(XXHASH_INCLUDE xxhash.h REQUIRED)
find_library(ZSTD_LIBRARY zstd REQUIRED)
find_library(SODIUM_LIBRARY sodium REQUIRED)
find_path(HWY_INCLUDE hwy/highway.h REQUIRED)
find_library(HWY_LIBRARY hwy REQUIRED)

# The protobuf messages, for the lite runtime without descriptors and reflection.
set(proto_root ${CMAKE_CURRENT_SOURCE_DIR}/../../../../libraries/protocol/src/main/proto)
set(proto_out ${CMAKE_CURRENT_BINARY_DIR}/proto)
set(proto_sources)
file(MAKE_DIRECTORY ${proto_out})
# The engine needs only these files. Each message costs compile time, so one that only Java uses belongs in another file.
file(GLOB protos CONFIGURE_DEPENDS ${proto_root}/diagon/v1/*.proto)
list(FILTER protos INCLUDE REGEX "/(aggregation|cache|common|mapping|partial_aggregation|profile|query|restriction|script|search|shard|spelling|table|text|view|write)\\.proto$")
foreach(source ${protos})
  get_filename_component(name ${source} NAME_WE)
  set(generated ${proto_out}/diagon/v1/${name}.pb.cc ${proto_out}/diagon/v1/${name}.pb.h)
  add_custom_command(
    OUTPUT ${generated}
    COMMAND ${Protobuf_PROTOC_EXECUTABLE} -I ${proto_root} --cpp_out=lite:${proto_out} --dependency_out=${proto_out}/${name}.d diagon/v1/${name}.proto
    COMMAND sed -i -f ${CMAKE_CURRENT_SOURCE_DIR}/exception_safety.sed ${generated}
    DEPENDS ${source} exception_safety.sed
    DEPFILE ${proto_out}/${name}.d)
  list(APPEND proto_sources ${generated})
endforeach()
add_library(diagon_proto OBJECT ${proto_sources})
target_include_directories(diagon_proto SYSTEM PUBLIC ${proto_out})
target_include_directories(diagon_proto PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
target_compile_options(diagon_proto PRIVATE -fvisibility=hidden)
# Most messages are decoded once for each request, so -O1 is enough: it adds about 2,000 instructions to a search. The cost of the others grows with
# the number of buckets and values.
set(result_sources ${proto_out}/diagon/v1/common.pb.cc ${proto_out}/diagon/v1/partial_aggregation.pb.cc)
set_source_files_properties(${proto_sources} PROPERTIES UNITY_GROUP requests)
set_source_files_properties(${result_sources} PROPERTIES UNITY_GROUP results)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/diagon_proto.dir/Unity/unity_requests_cxx.cxx
                            PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release,Checked>:-O1>)
set_target_properties(diagon_proto PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
target_link_libraries(diagon_proto PUBLIC ${Protobuf_LITE_LIBRARIES})

# Unity batches: the headers cost more than most files, so the files of a batch compile as one. Therefore names in anonymous namespaces must differ
# within a batch. -DDIAGON_UNITY=OFF compiles each file alone, which is faster after an edit.
option(DIAGON_UNITY "Compile files in batches" ON)

# Puts the files that match the patterns, and are in no earlier batch, into a batch. Appends them to the list.
function(add_batch list name)
  file(GLOB_RECURSE found CONFIGURE_DEPENDS ${ARGN})
  list(REMOVE_ITEM found ${${list}} "")
  set_source_files_properties(${found} PROPERTIES UNITY_GROUP ${name})
  set(${list} ${${list}} ${found} PARENT_SCOPE)
endfunction()

# Highway includes these files once for each instruction set, so they compile alone. The ABI uses whole namespaces, and operator new must not be inlined.
set(kernels columns/code_kernels.cpp postings/kernels.cpp)
file(GLOB sources ${kernels} abi/diagon.cpp base/allocation_guard.cpp)
# The long batches come first, so that no core waits for the last one.
add_batch(sources tables query/computed/*.cpp aggregate/table/*.cpp search/computed_*.cpp)
add_batch(sources query query/*.cpp)
add_batch(sources search search/*.cpp)
add_batch(sources aggregate aggregate/*.cpp)
add_batch(sources shard mapping/*.cpp segment/*.cpp shard/*.cpp)
add_batch(sources values values/*.cpp vectors/*.cpp geo/*.cpp analysis/*.cpp)
add_batch(sources storage base/*.cpp store/*.cpp encoding/*.cpp postings/*.cpp columns/*.cpp)
# By default, gcc stops inlining when a batch has grown by 40 %. That costs aggregations up to 2 % more instructions.
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/CMakeFiles/diagon_objects.dir/Unity/unity_aggregate_cxx.cxx
                            PROPERTIES COMPILE_OPTIONS $<$<CXX_COMPILER_ID:GNU>:--param=inline-unit-growth=100>)

# All objects, for the shared library and for the tests, which call functions behind the C ABI.
add_library(diagon_objects OBJECT ${sources})
set_target_properties(diagon_objects PROPERTIES UNITY_BUILD ${DIAGON_UNITY} UNITY_BUILD_MODE GROUP)
target_include_directories(diagon_objects PUBLIC ${CMAKE_CURRENT_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR}/include)
target_include_directories(diagon_objects SYSTEM PUBLIC ${XXHASH_INCLUDE} ${HWY_INCLUDE})
# -Wno-restrict: gcc 12 has false positives for string concatenation (gcc bug 105651).
# -Wno-subobject-linkage: gcc takes the files of a batch for headers.
set(gcc_warnings $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict> $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
# -ffp-contract=off: scores must be the same on CPUs with and without fused multiply-add.
target_compile_options(diagon_objects PRIVATE -ffp-contract=off -Wall -Wextra -Wshadow -Werror ${gcc_warnings} -fvisibility=hidden -fvisibility-inlines-hidden)
# Loops without branches join booleans with & and |.
target_compile_options(diagon_objects PRIVATE $<$<CXX_COMPILER_ID:Clang>:-Wno-bitwise-instead-of-logical>)
target_compile_definitions(diagon_objects PUBLIC XXH_INLINE_ALL $<$<CONFIG:Asan,Tsan,Fuzz>:DIAGON_SANITIZED>)
target_compile_definitions(diagon_objects PUBLIC $<$<NOT:$<CONFIG:Release>>:DIAGON_ASSERTIONS _GLIBCXX_ASSERTIONS>)
target_link_libraries(diagon_objects PUBLIC diagon_proto simdjson::simdjson ICU::uc ${ZSTD_LIBRARY} ${SODIUM_LIBRARY} ${HWY_LIBRARY} Threads::Threads)
if(DIAGON_UNITY AND NOT CCACHE)
  # Each batch would parse these headers for 8 s. A precompiled header costs 20 s and 260 MB once. It also hides missing includes, and ccache
  # would miss with it.
  target_precompile_headers(diagon_objects PRIVATE <algorithm> <chrono> <functional> <map> <mutex> <set> <simdjson.h> <diagon/v1/search.pb.h>
                            <diagon/v1/shard.pb.h> <diagon/v1/text.pb.h> <diagon/v1/write.pb.h>)
  set_source_files_properties(${kernels} base/allocation_guard.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON)
endif()

add_library(diagon SHARED $<TARGET_OBJECTS:diagon_objects> $<TARGET_OBJECTS:diagon_proto>)
# -Bsymbolic-functions: the library calls its own operator new, also in a JVM that has loaded libstdc++ before.
target_link_libraries(diagon PRIVATE diagon_objects -Wl,--no-undefined -Wl,--exclude-libs,ALL -Wl,-Bsymbolic-functions)

option(DIAGON_TESTS "Build the tests" ON)
if(DIAGON_TESTS)
  find_package(GTest REQUIRED)
  get_filename_component(tests ../../test/cpp ABSOLUTE)
  # It replaces system calls, and the engine's functions with the same names must not hide them.
  set(test_sources ${tests}/store/recorded_disk.cpp)
  add_batch(test_sources search_tests ${tests}/query/*.cpp ${tests}/aggregate/*.cpp ${tests}/search/*.cpp ${tests}/abi/*.cpp ${tests}/vectors/*.cpp)
  add_batch(test_sources other_tests ${tests}/*.cpp)
  add_library(diagon_test_objects OBJECT ${test_sources})
  set_target_properties(diagon_test_objects PROPERTIES UNITY_BUILD ${DIAGON_UNITY} UNITY_BUILD_MODE GROUP)
  # Some tests use the requests and shards of the fuzz targets.
  target_include_directories(diagon_test_objects PRIVATE ${tests} ${tests}/../../fuzz/cpp)
  # -Wno-dangling-else: EXPECT_* under an if without braces is not ambiguous.
  # -Wno-maybe-uninitialized: gcc 12 has false positives in <regex> with sanitizers.
  target_compile_options(diagon_test_objects PRIVATE -Wall -Wextra -Werror -Wno-dangling-else ${gcc_warnings}
                         $<$<CONFIG:Asan,Tsan>:-Wno-maybe-uninitialized> -O0)
  target_link_libraries(diagon_test_objects PRIVATE diagon_objects GTest::gtest)
  # The engine comes first, because the linker keeps the first copy of an inline function. So the tests run the optimized one.
  add_executable(diagon_tests $<TARGET_OBJECTS:diagon_objects> $<TARGET_OBJECTS:diagon_proto> $<TARGET_OBJECTS:diagon_test_objects>)
  target_link_libraries(diagon_tests PRIVATE diagon_objects GTest::gtest GTest::gtest_main)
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
if(DIAGON_TESTS AND VALGRIND AND CALLGRIND_INCLUDE AND CMAKE_BUILD_TYPE MATCHES "Release|Checked")
  foreach(name instructions growth)
    add_library(diagon_${name}_main OBJECT ${CMAKE_CURRENT_SOURCE_DIR}/../../instructions/cpp/${name}.cpp)
    target_include_directories(diagon_${name}_main SYSTEM PRIVATE ${CALLGRIND_INCLUDE})
    target_compile_options(diagon_${name}_main PRIVATE -O0 -Wall -Wextra -Werror ${gcc_warnings})
    target_link_libraries(diagon_${name}_main PRIVATE diagon_objects)
    # The engine comes first, as in the tests.
    add_executable(diagon_${name} $<TARGET_OBJECTS:diagon_objects> $<TARGET_OBJECTS:diagon_proto> $<TARGET_OBJECTS:diagon_${name}_main>)
    target_link_libraries(diagon_${name} PRIVATE diagon_objects)
  endforeach()
endif()
