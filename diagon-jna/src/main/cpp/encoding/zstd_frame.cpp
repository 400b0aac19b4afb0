#include "encoding/zstd_frame.h"

#include <zstd.h>

#include <new>

#include "base/error.h"

namespace diagon {

std::string compress_frame(std::string_view bytes) {
  // A negative level leaves literals uncompressed. The translog is short-lived, and a write waits for it.
  constexpr int kLevel = -1;
  std::string frame(ZSTD_compressBound(bytes.size()), '\0');
  const size_t size = ZSTD_compress(frame.data(), frame.size(), bytes.data(), bytes.size(), kLevel);
  if (ZSTD_isError(size)) throw std::bad_alloc();  // the frame has room, so only memory can be lacking
  frame.resize(size);
  return frame;
}

std::string decompress_frame(std::string_view frame, size_t max_size) {
  const uint64_t size = ZSTD_getFrameContentSize(frame.data(), frame.size());  // errors are the largest numbers
  std::string bytes(size <= max_size ? size : 0, '\0');
  if (size > max_size || ZSTD_decompress(bytes.data(), bytes.size(), frame.data(), frame.size()) != size)
    throw Error(ErrorCode::kCorruptIndex, "a zstd frame is malformed");
  return bytes;
}

}  // namespace diagon
