// A raw engine to start from. protocol.hpp describes its five functions.
//
//   c++ -std=c++17 -g -O1 -pthread my-engine.cpp -o my-engine
//   dingo-sandbox engine test --exec ./my-engine
//
// All pairs are in a sorted map. Each batch is appended to a log, which the next start reads.
// To test another engine, make the five functions call it, delete the rest, and declare only what that engine promises.
#include "protocol.hpp"

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <shared_mutex>

using std::filesystem::u8path;

#ifdef _WIN32
#include <sys/locking.h>
static int Open(const std::string& path, int flags) { return _wopen(u8path(path).c_str(), flags | O_BINARY, 0600); }
static bool Lock(int file) { return _locking(file, _LK_LOCK, 1) == 0; }  // It waits for 10 seconds at most.
static bool Sync(int file) { return _commit(file) == 0; }
static bool SyncDirectory(const std::string&) { return true; }  // Windows cannot sync a directory.
#else
#include <sys/file.h>
static int Open(const std::string& path, int flags) { return open(path.c_str(), flags, 0600); }
static bool Lock(int file) { return flock(file, LOCK_EX) == 0; }
static bool Sync(int file) { return fsync(file) == 0; }
static bool SyncDirectory(const std::string& path) {
  int directory = Open(path, O_RDONLY);
  return Sync(directory) && close(directory) == 0;
}
#endif

using namespace protocol;

class MyEngine : public Engine {
 public:
  explicit MyEngine(const Options& options)
      : directory_(options.directory), path_(directory_ + "/log"), spare_bytes_(options.Number("logBytes", 16 << 20)) {
    // After a crash of the program, the engine's last process may still be writing: wait for its end.
    int lock = Open(directory_ + "/lock", O_CREAT | O_RDWR);
    Must(lock >= 0 && Lock(lock), "lock the directory");
    ReadLog();
    ReplaceLog();
  }

  std::optional<Bytes> Get(const std::string& family, const Bytes& key) override {
    std::shared_lock lock(mutex_);
    auto found = pairs_.find(Prefixed(family, key));
    return found == pairs_.end() ? std::nullopt : std::optional(found->second);
  }

  void Scan(const Range& range, const Visit& visit) override {
    std::shared_lock lock(mutex_);
    auto [start, end] = PrefixedRange(range.family, range.start, range.end);
    for (auto first = pairs_.lower_bound(start), last = pairs_.lower_bound(end); first != last;) {
      const auto& [key, value] = range.reverse ? *--last : *first++;
      if (!visit(Unprefixed(key), value)) break;
    }
  }

  void Write(const std::vector<Operation>& operations, bool sync) override {
    std::unique_lock lock(mutex_);
    Bytes batch;
    for (const Operation& each : operations) batch += Change(each.kind, Prefixed(each.family, each.key), each.value);
    if (!batch.empty()) Append(batch);
    Apply(batch);
    if (size_ > longest_) ReplaceLog();
    else if (sync) SyncLog();
  }

  void Flush() override { Write({}, true); }

 private:
  // The rest is the log.

  // After a failed write, only the next start knows what the log contains.
  static void Must(bool succeeded, const char* doing) {
    if (succeeded) return;
    std::perror(doing);
    std::exit(1);
  }

  template <class Number>
  static Bytes Raw(Number value) {
    return Bytes(reinterpret_cast<const char*>(&value), sizeof value);
  }

  static Bytes WithLength(const Bytes& bytes) { return Raw(uint32_t(bytes.size())) + bytes; }

  // Reverses WithLength. The result is shorter if bytes are missing.
  static Bytes Cut(const Bytes& from, size_t at) {
    uint32_t length;
    std::memcpy(&length, from.data() + at, 4);
    return from.substr(at + 4, length);
  }

  static Bytes Change(Operation::Kind kind, const Bytes& key, const Bytes& value) {
    return char(kind) + WithLength(key) + WithLength(value);
  }

  void Apply(const Bytes& batch) {
    for (size_t at = 0; at < batch.size();) {
      Bytes key = Cut(batch, at + 1);
      Bytes value = Cut(batch, at + 5 + key.size());
      if (batch[at] == Operation::kPut) pairs_[key] = value;
      else pairs_.erase(key);
      at += 9 + key.size() + value.size();
    }
  }

  // A record is: checksum, length, batch. The checksum (FNV-1a) covers the position, too.
  static Bytes Record(uint64_t at, const Bytes& batch) {
    uint64_t sum = 0xcbf29ce484222325;
    for (unsigned char byte : Raw(at) + batch) sum = (sum ^ byte) * 0x100000001b3;
    return Raw(sum) + WithLength(batch);
  }

  void Append(const Bytes& batch) {
    Bytes record = Record(size_, batch);
    for (size_t written = 0; written < record.size();) {
      auto more = write(log_, record.data() + written, record.size() - written);
      Must(more > 0, "write the log");
      written += more;
    }
    size_ += record.size();
  }

  void SyncLog() {
    Must(Sync(log_), "sync the log");
    Append("");  // An empty record marks everything before it as durable.
  }

  void ReadLog() {
    int file = Open(path_, O_RDONLY);
    if (file < 0) return Must(errno == ENOENT, "open the log");
    Bytes log;
    char part[1 << 16];
    while (auto length = read(file, part, sizeof part)) {
      Must(length > 0, "read the log");
      log.append(part, length);
    }
    close(file);
    auto has_record = [&](size_t at, const Bytes& batch) { return log.compare(at, 12 + batch.size(), Record(at, batch)) == 0; };
    size_t at = 0;
    while (at + 12 <= log.size()) {
      Bytes batch = Cut(log, at + 8);
      if (!has_record(at, batch)) break;
      Apply(batch);
      at += 12 + batch.size();
    }
    // A crash can damage the end of the log, but nothing that was durable.
    const Bytes no_length(4, '\0');
    for (size_t later = log.find(no_length, at + 9); later != Bytes::npos; later = log.find(no_length, later + 1))
      if (has_record(later - 8, "")) throw Damaged(path_ + " is damaged at byte " + std::to_string(at));
  }

  // Starts a new log with a single batch that puts all pairs.
  void ReplaceLog() {
    Bytes batch;
    for (const auto& [key, value] : pairs_) batch += Change(Operation::kPut, key, value);
    if (log_ >= 0) close(log_);
    log_ = Open(path_ + ".new", O_CREAT | O_TRUNC | O_WRONLY);
    Must(log_ >= 0, "create the log");
    size_ = 0;
    Append(batch);
    SyncLog();
    close(log_);  // Windows cannot rename an open file.
    std::error_code error;
    std::filesystem::rename(u8path(path_ + ".new"), u8path(path_), error);
    Must(!error && SyncDirectory(directory_), "replace the log");
    log_ = Open(path_, O_WRONLY | O_APPEND);
    Must(log_ >= 0, "open the log");
    longest_ = spare_bytes_ + 2 * size_;
  }

  std::shared_mutex mutex_;  // An engine that is thread-safe needs no lock here: it would hide its races.
  std::map<Bytes, Bytes> pairs_;
  std::string directory_, path_;
  int log_ = -1;
  size_t spare_bytes_, size_ = 0, longest_ = 0;
};

int main() {
  Serve<MyEngine>({
      {"persistent", "yes"},
      {"survivesProcessDeath", "yes"},
      {"syncWrites", "yes"},
      {"locksDirectory", "yes"},
      {"parallelCalls", "yes"},
      {"verifiesReads", "yes"},
      {"reportsDamagedLog", "yes"},
      {"vary.logBytes", "4096,16777216"},  // The tests try each of these values.
  });
}
