#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "diagon/v1/view.pb.h"
#include "segment/segment.h"
#include "shard/tombstones.h"

namespace diagon {

// The files of a shard. All of them are section files, see store/section_file.h.
//
//   commit                    the last commit point
//   <name>.seg                a segment; written once. See new_segment_name
//   <name>.<generation>.live  the live documents of a segment since the commit of this generation. Missing if all are
//   live
//   *.tmp                     unfinished files
//
// A refresh writes a segment without fsync. A commit makes everything durable in this order: it syncs the segments that
// the previous commit did not have, writes and syncs the live documents that have changed, syncs the directory, and
// finally replaces `commit` atomically (temporary file, fsync, rename, fsync of the directory). A crash at any point
// leaves either the old commit or the new one, with all of its files complete. Opening a shard removes every file that
// the commit does not name.
//
// The sections of `commit`:
//
//   head                 i64: generation, number of the next segment, checkpoint
//   segment/<name>       u64: generation of the .live file, or 0; live documents; position among the segments
//   remote/<name>        a ViewFile, if the segment is remote and has no .seg file
//   tombstones…          see write_tombstones
//
// A .live file has one section, `live`: u64 words with one bit per document, which is set if the document is live.
//
// The sections of a segment:
//
//   s/…            stored fields, see segment/stored_fields.h
//   d/<field>/…    the terms of a field, see encoding/term_dictionary.h
//   i/<field>/…    the inverted index of a field, see postings/format.h
//   c/<field>/…    the doc values of a field, see columns/column_writer.h
//   v/<field>/…    the vectors of a field, see vectors/vector_field.h
//   n/<number>/…   nested documents, see segment/segment_fields.h
//   docs           u32: the number of documents
//
// The name of a field may contain '/'. The part of a section name after the last '/' never does. The documents of a
// segment are in the order of their arrival, unless the index is sorted (index.sort.*) or a forced merge has reordered
// them (index.reorder).
//
// Opening a shard reads only the end of each segment. Pages are verified when they are first read. Readers clamp or
// check what they use as an index, so they never read out of bounds, even if a file was made up with valid checksums.
struct Commit {
  uint64_t generation = 0;
  uint64_t next_segment = 0;
  int64_t checkpoint = -1;  // the commit has exactly the operations up to this sequence number
  std::vector<Segment> segments;
  std::vector<Tombstone> tombstones;
};

// Returns 16 random hexadecimal digits.
std::string random_file_id();
// Returns "s", ten digits that ascend with the number, "-" and a random id. A segment keeps its name on every node. Two
// primaries may use the same number, but not the same id. A resize changes only the number.
std::string new_segment_name(uint64_t number, const std::string& id = random_file_id());
std::string segment_file(const std::string& name);
// The reverse of segment_file. Throws kCorruptIndex if no segment can have this file.
std::string segment_name_of(std::string_view file);
uint64_t segment_number(const std::string& name);
std::string segment_path(const std::string& directory, const std::string& name);
// The file that a refresh or a merge writes until it is finished.
std::string unfinished_path(const std::string& directory, const std::string& name);

// Reads the commit point of a directory, and removes the files that it does not name. Returns an empty commit if there
// is none and `required` is false. Throws kCorruptIndex if the commit point, or a file that it names, is missing or
// damaged. Remote segments need the cache.
// With `dropped`, all segments are verified, and a damaged one is left out and described there instead. Its files stay
// until the next commit. The files in `lost` count as damaged without a read.
Commit read_commit(const std::string& directory, bool required, const std::shared_ptr<PageCache>& cache = nullptr,
                   std::vector<std::string>* dropped = nullptr, const std::set<std::string>& lost = {});

// The generation, the checkpoint and the segments of the last commit; generation 0 if there is none. Opens no segment.
v1::ShardView describe_commit(const std::string& directory);
// Like read_commit, but returns only the generation and leaves the segments closed. A view can then reuse their files.
Commit skip_commit(const std::string& directory);
// Makes the commit durable. A crash at any point leaves either the old commit or the new one.
void write_commit(const std::string& directory, const Commit& commit);

// Removes those of the listed files of segments that are neither in the last commit nor in `segments`.
void remove_unused(const std::string& directory, const std::vector<std::string>& listed, const Commit& commit,
                   const std::vector<Segment>& segments);

}  // namespace diagon
