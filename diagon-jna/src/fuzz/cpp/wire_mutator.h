#pragma once

#include <cmath>
#include <cstdint>
#include <optional>
#include <random>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

extern "C" size_t LLVMFuzzerMutate(uint8_t* data, size_t size, size_t max_size);

namespace diagon::fuzz {

inline std::string mutate_bytes(std::string_view bytes, size_t more) {
  std::string changed(bytes);
  changed.resize(bytes.size() + more);
  changed.resize(LLVMFuzzerMutate(reinterpret_cast<uint8_t*>(changed.data()), bytes.size(), changed.size()));
  return changed;
}

// Makes a text deep or long, which small mutations never do: repeats a part of it, or brackets around a part, up to
// tens of thousands of times.
inline std::string enlarge(std::string_view text, uint64_t seed) {
  static constexpr std::pair<std::string_view, std::string_view> kBrackets[] = {
      {"[", "]"}, {"(", ")"}, {"{\"a\":", "}"}, {"~", ""}, {"a.", ""}, {"GEOMETRYCOLLECTION(", ")"}};
  constexpr size_t kMaxAddedBytes = 100'000;
  std::mt19937_64 random(seed);
  size_t begin = random() % 2 == 0 ? 0 : random() % (text.size() + 1);
  size_t end = begin == 0 ? text.size() : begin + random() % (text.size() - begin + 1);
  std::string_view part = text.substr(begin, end - begin);
  auto [open, close] = kBrackets[random() % std::size(kBrackets)];
  if (random() % 2 == 0) std::tie(open, close) = std::pair(part, std::string_view());
  size_t times = std::min(size_t{1} << random() % 17, kMaxAddedBytes / (open.size() + close.size() + 1));
  std::string out(text.substr(0, begin));
  for (size_t i = 0; i < times; ++i) out += open;
  out += part;
  for (size_t i = 0; i < times; ++i) out += close;
  return out += text.substr(end);
}

// Mutates protobuf messages so that they can still be parsed. Mutating random bytes would break most of them.
class WireMutator {
 public:
  explicit WireMutator(unsigned seed) : random_(seed) {}

  std::string mutate(std::string_view message) {
    whole_ = message;
    return mutate(message, 0);
  }

 private:
  static constexpr size_t kMore = 64;
  static constexpr int kMostDepth = 12;
  static constexpr uint64_t kVarint = 0, kFixed64 = 1, kBytes = 2, kFixed32 = 5;

  struct Field {
    uint64_t tag;
    std::string payload;  // for kVarint, as it is encoded in the message

    bool is_bytes() const { return (tag & 7) == kBytes; }
  };

  static std::optional<uint64_t> take_varint(std::string_view& bytes) {
    uint64_t value = 0;
    for (uint32_t i = 0; i < bytes.size() && i < 10; ++i) {
      value |= uint64_t{static_cast<uint8_t>(bytes[i]) & 0x7Fu} << (7 * i);
      if ((bytes[i] & 0x80) != 0) continue;
      bytes.remove_prefix(i + 1);
      return value;
    }
    return std::nullopt;
  }
  static void append_varint(uint64_t value, std::string& out) {
    for (; value >= 0x80; value >>= 7) out += static_cast<char>(value | 0x80);
    out += static_cast<char>(value);
  }
  static std::optional<std::vector<Field>> parse(std::string_view bytes) {
    std::vector<Field> fields;
    while (!bytes.empty()) {
      auto tag = take_varint(bytes);
      if (!tag || *tag >> 3 == 0) return std::nullopt;
      std::string_view rest = bytes;
      uint64_t size;
      switch (*tag & 7) {
        case kVarint:
          if (!take_varint(bytes)) return std::nullopt;
          size = rest.size() - bytes.size();
          break;
        case kFixed64: size = 8; break;
        case kFixed32: size = 4; break;
        case kBytes: {
          auto length = take_varint(bytes);
          if (!length) return std::nullopt;
          rest = bytes;
          size = *length;
          break;
        }
        default: return std::nullopt;
      }
      if (size > rest.size()) return std::nullopt;
      fields.push_back({*tag, std::string(rest.substr(0, size))});
      bytes = rest.substr(size);
    }
    return fields;
  }
  static void append(const Field& field, std::string& out) {
    append_varint(field.tag, out);
    std::string payload = field.payload;
    switch (field.tag & 7) {
      case kVarint:
        if (std::string_view rest = payload; payload.empty() || !take_varint(rest) || !rest.empty()) payload = '\1';
        break;
      case kFixed64: payload.resize(8); break;
      case kFixed32: payload.resize(4); break;
      default: append_varint(payload.size(), out);
    }
    out += payload;
  }
  size_t copies(const Field& field) {
    return std::min(size_t{1} << random_() % 14, 100'000 / (field.payload.size() + 2));
  }
  std::string mutate(std::string_view message, int depth) {
    auto fields = parse(message);
    if (!fields || random_() % 64 == 0) return mutate_bytes(message, kMore);
    if (fields->empty()) return encode({new_field()});
    Field& field = pick(*fields);
    if (field.is_bytes() && depth < kMostDepth && random_() % 6 != 0 && parse(field.payload)) {
      field.payload = mutate(field.payload, depth + 1);
      return encode(*fields);
    }
    switch (random_() % 12) {
      case 0: fields->insert(fields->end(), random_() % 16 == 0 ? copies(field) : 1, Field(field)); break;
      case 1: fields->erase(fields->begin() + (&field - fields->data())); break;
      case 2: field.tag = (random_() % 52 + 1) << 3 | (field.tag & 7); break;
      case 3: field.payload.clear(); break;
      case 4:
      case 5: field.payload = any_payload(field); break;
      case 6:
      case 7:
      case 8: fields->push_back(new_field()); break;
      default: change(field);
    }
    return encode(*fields);
  }
  static std::string encode(const std::vector<Field>& fields) {
    std::string out;
    for (const Field& each : fields) append(each, out);
    return out;
  }
  // Prefers long fields, because they contain many others.
  Field& pick(std::vector<Field>& fields) {
    Field &one = fields[random_() % fields.size()], &other = fields[random_() % fields.size()];
    return one.payload.size() >= other.payload.size() ? one : other;
  }
  // The payload of a field with the same wire type, from any depth of the whole message.
  std::string any_payload(const Field& like) {
    std::string found = like.payload;
    for (auto fields = parse(whole_); fields && !fields->empty();) {
      const Field field = pick(*fields);
      if ((field.tag & 7) == (like.tag & 7)) found = field.payload;
      if (!field.is_bytes() || random_() % 4 == 0) break;
      fields = parse(field.payload);
    }
    return found;
  }
  // A message omits each field that has its default, so only a new field can change it.
  Field new_field() {
    constexpr uint64_t kTypes[] = {kVarint, kVarint, kVarint, kVarint, kFixed32, kFixed64, kBytes};
    Field field{(random_() % (random_() % 4 == 0 ? 52 : 8) + 1) << 3 | any(kTypes), ""};
    if (!field.is_bytes()) change(field);
    return field;
  }
  template <typename T, size_t N>
  T any(const T (&values)[N]) {
    return values[random_() % N];
  }
  template <typename T>
  static std::string bytes_of(T value) {
    return {reinterpret_cast<const char*>(&value), sizeof value};
  }
  void change(Field& field) {
    constexpr uint64_t kWhole[] = {2'000'000'000, INT32_MAX, 1u << 31, UINT32_MAX, INT64_MAX, 1ull << 63, UINT64_MAX};
    constexpr double kReal[] = {NAN, INFINITY, -INFINITY, 0, -1, 1e-45, 3e38, -3e38};
    uint64_t type = field.tag & 7;
    if (type == kVarint) {
      const uint64_t choices[] = {random_() % 8, random_() % 64, random_() >> (random_() % 64), any(kWhole)};
      field.payload.clear();
      append_varint(any(choices), field.payload);
    } else if (type != kBytes && random_() % 4 != 0) {
      field.payload = type == kFixed32 ? bytes_of(static_cast<float>(any(kReal))) : bytes_of(any(kReal));
    } else if (type == kBytes && random_() % 8 == 0) {
      field.payload = enlarge(field.payload, random_());
    } else {
      field.payload = mutate_bytes(field.payload, type == kBytes ? kMore : 0);
      // Strings must be valid UTF-8.
      if (random_() % 4 != 0 && type == kBytes) {
        for (char& c : field.payload) c = static_cast<char>(c & 0x7F);
      }
    }
  }

  std::mt19937_64 random_;
  std::string_view whole_;
};

}  // namespace diagon::fuzz
