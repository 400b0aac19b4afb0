#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace diagon {

// File operations. They throw kIo on failure, and kDiskFull if a write fails for lack of space. A failed fsync is
// always kIo, because the content of the disk is unknown after it.
void create_directories(const std::string& path);
// Returns a file descriptor, which the caller closes. `flags` are those of open(2).
int open_file(const std::string& path, int flags);
void write_all(int descriptor, const std::string& path, std::string_view bytes);
// Writes the whole file, or removes it on failure. A power failure may lose the file until sync_file() is called.
void write_file(const std::string& path, std::string_view bytes);
void sync_file(const std::string& path);
void link_file(const std::string& existing, const std::string& link);
void rename_file(const std::string& from, const std::string& to);
// Replaces the file atomically: writes a temporary file, syncs it, renames it and syncs the directory.
void replace_file(const std::string& directory, const std::string& name, std::string_view bytes);
void sync_directory(const std::string& path);
std::vector<std::string> list_directory(const std::string& path);
bool file_exists(const std::string& path);
void remove_file(const std::string& path);

}  // namespace diagon
