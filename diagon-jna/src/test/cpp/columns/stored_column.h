#pragma once

#include "columns/column.h"
#include "columns/column_writer.h"

namespace diagon {

// A column with the file that it points into.
struct Stored {
  std::shared_ptr<const SectionFile> file;
  std::unique_ptr<const Column> column;
};

inline Stored store(ColumnWriter& writer, uint32_t max_doc, const std::vector<std::string_view>& dictionary = {}) {
  SectionWriter out;
  writer.finish("f", max_doc, dictionary, out);
  Stored stored;
  stored.file = SectionFile::of_bytes(out.finish(), "test");
  stored.column = open_column(*stored.file, "f", max_doc);
  return stored;
}

}  // namespace diagon
