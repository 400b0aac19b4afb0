#pragma once

#include <string>
#include <string_view>

namespace diagon {

// Returns one zstd frame (RFC 8878) of level 1, which states the size of its content.
std::string compress_frame(std::string_view bytes);

// Fails with kCorruptIndex if the frame is malformed, or has more than max_size bytes of content.
std::string decompress_frame(std::string_view frame, size_t max_size);

}  // namespace diagon
