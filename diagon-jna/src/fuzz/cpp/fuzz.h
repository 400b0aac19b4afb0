#pragma once

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.h"
#include "shards.h"

namespace diagon::fuzz {

// A mapping with a field of every type.
inline v1::ShardConfig config() {
  v1::ShardConfig config;
  auto& mapping = *config.mutable_mapping();
  mapping.set_version(1);
  auto add = [&](const char* name, v1::FieldType type) {
    auto* field = mapping.add_properties();
    field->set_name(name);
    field->set_type(type);
  };
  add("body", v1::TEXT);
  add("tag", v1::KEYWORD);
  add("number", v1::LONG);
  add("price", v1::DOUBLE);
  add("flag", v1::BOOLEAN);
  add("when", v1::DATE);
  add("address", v1::IP);
  add_vector_field(mapping);
  add("parts", v1::NESTED);
  *mapping.mutable_properties()->rbegin()->add_properties() = mapping.properties(mapping.properties_size() - 2);
  return config;
}

inline std::string document(int i) {
  std::string n = std::to_string(i);
  const std::string parts = i % 3 == 1 ? "\"parts\":[{\"vector\":[1," + n + "]},{},{\"vector\":[2,3]}]," : "";
  return "{" + parts + "\"body\":\"the quick brown fox " + n + " jumps w" + std::to_string(i % 7) + "\",\"tag\":[\"t" +
         std::to_string(i % 5) + "\",\"all\"],\"number\":" + n + ",\"price\":[" + n +
         ".5,1e3],\"flag\":" + (i % 2 == 0 ? "true" : "false") +
         ",\"when\":" + std::to_string(1'600'000'000'000 + i * 86'400'000LL) + ",\"address\":\"10.0.0." +
         std::to_string(i % 250) + (i % 50 == 1 ? "\"}" : "\",\"vector\":[" + n + "," + std::to_string(i % 9) + "]}");
}

class FuzzShard : public TemporaryShard {
 public:
  FuzzShard() : TemporaryShard(config()) {}

  void fill(unsigned documents) {
    add(0, documents, [](unsigned i) { return document(static_cast<int>(i)); });
  }
  Shard& shard() { return **this; }
};

// Writes the seeds of the corpus if the first argument is an empty directory.
inline void write_seeds(int argc, char** argv, const std::vector<std::string>& seeds) {
  for (int i = 1; i < argc; ++i) {
    if (argv[i][0] == '-' || !std::filesystem::is_directory(argv[i])) continue;
    if (std::filesystem::is_empty(argv[i])) {
      for (size_t n = 0; n < seeds.size(); ++n)
        std::ofstream(std::string(argv[i]) + "/seed-" + std::to_string(n), std::ios::binary) << seeds[n];
    }
    return;
  }
}

// Runs the body. Only errors of the engine are accepted for bad input.
template <typename F>
void attempt(F&& body) {
  try {
    body();
  } catch (const Error&) {
  }
}

// Copies the result of a custom mutator to its buffer.
inline size_t copy_result(const std::string& bytes, uint8_t* data, size_t max_size) {
  size_t size = std::min(bytes.size(), max_size);
  std::copy_n(bytes.data(), size, data);
  return size;
}

inline std::string_view view(const uint8_t* data, size_t size) { return {reinterpret_cast<const char*>(data), size}; }

}  // namespace diagon::fuzz
