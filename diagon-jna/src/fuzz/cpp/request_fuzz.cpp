// Sends serialized requests of all kinds to shards of all kinds. The first byte of the input selects both.

#include "fuzz.h"
#include "request_generator.h"
#include "request_seeds.h"
#include "search/search.h"
#include "table_generator.h"
#include "wire_mutator.h"

namespace {

using namespace diagon;  // NOLINT

const std::vector<std::unique_ptr<fuzz::TemporaryShard>>& shards() {
  static const auto& made = *new auto(fuzz::every_shard());
  return made;
}

constexpr uint8_t kKinds = 4;

// Generates a new search or fetch request for a random shard.
std::string draw(unsigned seed) {
  fuzz::RequestGenerator generator(seed);
  bool fetches = seed % 8 == 0;
  auto shard = static_cast<char>(seed / 8 % shards().size() * kKinds);
  if (seed % 8 == 1) return shard + fuzz::TableGenerator(seed).search().SerializeAsString();
  return static_cast<char>(shard + (fetches ? 1 : 0)) +
         (fetches ? generator.fetch().SerializeAsString() : generator.search().SerializeAsString());
}

}  // namespace

extern "C" int LLVMFuzzerInitialize(int* argc, char*** argv) {
  fuzz::write_seeds(*argc, *argv, fuzz::request_seeds());
  return 0;
}

extern "C" size_t LLVMFuzzerCustomMutator(uint8_t* data, size_t size, size_t max_size, unsigned seed) {
  if (size == 0 || seed % 4 == 0) return fuzz::copy_result(draw(seed / 4), data, max_size);
  std::string message = fuzz::WireMutator(seed).mutate(fuzz::view(data + 1, size - 1));
  return fuzz::copy_result(static_cast<char>(data[0]) + message, data, max_size);
}

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  std::string_view message = fuzz::view(data + 1, size - 1);
  Shard& shard = **shards()[data[0] / kKinds % shards().size()];
  auto snapshot = shard.snapshot();
  fuzz::attempt([&] {
    switch (data[0] % kKinds) {
      case 0: search(*snapshot, message, 0, 1000, nullptr); break;
      case 1: {
        const uint32_t docs[] = {0, 17, 299, 300, UINT32_MAX};
        fetch(*snapshot, message, docs, 3);
        fetch(*snapshot, message, docs, 5);
        break;
      }
      case 2: statistics(*snapshot, message); break;
      default: {
        v1::GetRequest request;
        if (request.ParseFromArray(message.data(), static_cast<int>(message.size()))) shard.get(request);
      }
    }
  });
  return 0;
}
