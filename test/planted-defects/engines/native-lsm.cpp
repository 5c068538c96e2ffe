// A log-structured merge tree in C++17 for Linux, called over the process protocol. It answers one request after another.
//   c++ -std=c++17 -O2 lsmc.cpp -o lsmc
#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <cstdio>
#include <cstring>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

using Bytes = std::string;
using View = std::string_view;

constexpr size_t kMemtableBytes = 4 << 20, kBlockBytes = 4096, kCacheBytes = 16 << 20, kPageBytes = 1 << 20;
constexpr size_t kRuns = 4, kBloomBits = 10, kBloomProbes = 6;
constexpr uint32_t kTombstone = 0xffffffff, kMagic = 0x4c534d43;
constexpr uint64_t kLatest = ~uint64_t(0) >> 1;

struct Damage : std::runtime_error {
  using runtime_error::runtime_error;
};
struct IoError : std::runtime_error {
  explicit IoError(const Bytes& doing) : runtime_error(doing + ": " + std::strerror(errno)) {}
};

// ---------------------------------------------------------------- numbers and files

template <class Number>
void Put(Bytes& out, Number value) {
  out.append(reinterpret_cast<const char*>(&value), sizeof value);
}
void PutBytes(Bytes& out, View bytes) {
  Put(out, uint32_t(bytes.size()));
  out.append(bytes);
}

struct Reader {
  View data;
  size_t at = 0;
  View Take(size_t length) {
    if (length > data.size() - at) throw Damage("fields are missing");
    return data.substr((at += length) - length, length);
  }
  template <class Number>
  Number Get() {
    Number value;
    std::memcpy(&value, Take(sizeof value).data(), sizeof value);
    return value;
  }
  View String() { return Take(Get<uint32_t>()); }
};

uint32_t Crc(View bytes, uint32_t crc = 0) {
  static const auto table = [] {
    std::array<uint32_t, 256> made{};
    for (uint32_t i = 0; i < 256; i++) {
      uint32_t value = i;
      for (int bit = 0; bit < 8; bit++) value = value & 1 ? 0xedb88320 ^ (value >> 1) : value >> 1;
      made[i] = value;
    }
    return made;
  }();
  crc = ~crc;
  for (unsigned char byte : bytes) crc = table[(crc ^ byte) & 255] ^ (crc >> 8);
  return ~crc;
}

class File {
 public:
  File(const Bytes& path, int flags) : path_(path), fd_(open(path.c_str(), flags | O_CLOEXEC, 0600)) {
    if (fd_ < 0) throw IoError("open " + path);
  }
  ~File() { close(fd_); }
  File(const File&) = delete;
  const Bytes& Path() const { return path_; }
  size_t Size() const {
    struct stat status;
    if (fstat(fd_, &status) != 0) throw IoError("status of " + path_);
    return status.st_size;
  }
  Bytes Read(size_t position, size_t length) const {
    Bytes bytes(length, '\0');
    size_t done = 0;
    while (done < length) {
      ssize_t more = pread(fd_, &bytes[done], length - done, position + done);
      if (more < 0 && errno == EINTR) continue;
      if (more < 0) throw IoError("read " + path_);
      if (more == 0) break;
      done += more;
    }
    bytes.resize(done);
    return bytes;
  }
  void Append(View bytes) {
    while (!bytes.empty()) {
      ssize_t more = write(fd_, bytes.data(), bytes.size());
      if (more < 0 && errno == EINTR) continue;
      if (more <= 0) throw IoError("write " + path_);
      bytes.remove_prefix(more);
    }
  }
  void Lock() {
    if (flock(fd_, LOCK_EX) != 0) throw IoError("lock " + path_);
  }
  void Sync() {
    if (fdatasync(fd_) != 0) throw IoError("sync " + path_);
  }

 private:
  Bytes path_;
  int fd_;
};

void SyncDirectory(const Bytes& path) {
  int fd = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  bool synced = fd >= 0 && fsync(fd) == 0;
  if (fd >= 0) close(fd);
  if (!synced) throw IoError("sync " + path);
}

// ---------------------------------------------------------------- versions

// Keys are: the column family, a zero byte, the caller's key.
Bytes KeyOf(View family, View key) {
  Bytes internal(family);
  internal += '\0';
  return internal.append(key);
}

struct Version {
  View key;
  uint64_t sequence = 0;
  std::optional<View> value;
};

struct Place {
  Bytes key;
  uint64_t sequence;
};
// By key, the newest version first.
struct Order {
  using is_transparent = void;
  template <class Left, class Right>
  bool operator()(const Left& left, const Right& right) const {
    int order = View(left.key).compare(View(right.key));
    return order != 0 ? order < 0 : left.sequence > right.sequence;
  }
};
using Memtable = std::map<Place, std::optional<Bytes>, Order>;

// Moves over versions in both directions.
class Cursor {
 public:
  virtual ~Cursor() = default;
  // To the first version from a place on; in reverse, to the last one before it.
  virtual void Seek(View key, uint64_t sequence, bool reverse) = 0;
  virtual void Next(bool reverse) = 0;
  const Version* Current() const { return valid_ ? &version_ : nullptr; }

 protected:
  bool valid_ = false;
  Version version_;
};

class MemtableCursor : public Cursor {
 public:
  explicit MemtableCursor(const Memtable& memtable) : memtable_(memtable) {}
  void Seek(View key, uint64_t sequence, bool reverse) override {
    at_ = memtable_.lower_bound(Version{key, sequence, {}});
    if (reverse) Next(true);
    else Load();
  }
  void Next(bool reverse) override {
    if (!reverse) ++at_;
    else if (at_ == memtable_.begin()) {
      valid_ = false;
      return;
    } else --at_;
    Load();
  }

 private:
  void Load() {
    valid_ = at_ != memtable_.end();
    if (!valid_) return;
    const auto& [place, value] = *at_;
    version_ = {place.key, place.sequence, value ? std::optional<View>(*value) : std::nullopt};
  }
  const Memtable& memtable_;
  Memtable::const_iterator at_;
};

// ---------------------------------------------------------------- tables

struct Block {
  Bytes data;
  std::vector<Version> versions;
};

class BlockCache {
 public:
  using Name = std::pair<uint64_t, size_t>;
  std::shared_ptr<const Block> Get(Name name) {
    auto found = blocks_.find(name);
    if (found == blocks_.end()) return nullptr;
    order_.splice(order_.begin(), order_, found->second);
    return found->second->second;
  }
  void Add(Name name, std::shared_ptr<const Block> block) {
    if (block->data.size() > kCacheBytes / 8) return;
    bytes_ += Size(*block);
    order_.emplace_front(name, std::move(block));
    blocks_[name] = order_.begin();
    while (bytes_ > kCacheBytes) {
      bytes_ -= Size(*order_.back().second);
      blocks_.erase(order_.back().first);
      order_.pop_back();
    }
  }

 private:
  static size_t Size(const Block& block) { return block.data.size() + block.versions.size() * sizeof(Version); }
  std::list<std::pair<Name, std::shared_ptr<const Block>>> order_;
  std::map<Name, decltype(order_)::iterator> blocks_;
  size_t bytes_ = 0;
};

uint64_t Hash(View key) {
  uint64_t hash = 0xcbf29ce484222325;
  for (unsigned char byte : key) hash = (hash ^ byte) * 0x100000001b3;
  return hash ^ (hash >> 29);
}

class Table {
 public:
  Table(const Bytes& path, uint64_t number, BlockCache& cache) : number_(number), file_(path, O_RDONLY), cache_(cache) {
    size_ = file_.Size();
    if (size_ < 24) throw Damage(path + " is too short");
    Bytes footer = file_.Read(size_ - 24, 24);
    Reader fields{footer};
    uint64_t position = fields.Get<uint64_t>();
    uint32_t length = fields.Get<uint32_t>(), filter = fields.Get<uint32_t>(), crc = fields.Get<uint32_t>();
    if (fields.Get<uint32_t>() != kMagic || position + length + filter + 24 != size_) throw Damage(path + " has no footer");
    Bytes rest = file_.Read(position, length + filter);
    if (Crc(View(footer).substr(0, 16), Crc(rest)) != crc) throw Damage(path + " has a damaged index");
    Reader index{View(rest).substr(0, length)};
    while (index.at < length) {
      Bytes last(index.String());
      uint64_t at = index.Get<uint64_t>();
      blocks_.push_back({last, at, index.Get<uint32_t>()});
    }
    filter_ = rest.substr(length);
  }
  uint64_t Number() const { return number_; }
  size_t Size() const { return size_; }
  const Bytes& Path() const { return file_.Path(); }
  size_t BlockCount() const { return blocks_.size(); }

  bool MayContain(View key) const {
    uint64_t hash = Hash(key), step = (hash >> 32) | 1, bits = filter_.size() * 8;
    for (size_t probe = 0; probe < kBloomProbes; probe++) {
      uint64_t bit = (uint32_t(hash) + probe * step) % bits;
      if (!(filter_[bit / 8] >> (bit % 8) & 1)) return false;
    }
    return true;
  }

  // The first block that can contain this key or a later one.
  size_t BlockOf(View key) const {
    auto found = std::lower_bound(blocks_.begin(), blocks_.end(), key, [](const auto& block, View key) { return View(block.last) < key; });
    return found - blocks_.begin();
  }

  std::shared_ptr<const Block> Read(size_t index) const {
    if (auto cached = cache_.Get({number_, index})) return cached;
    const auto& [last, position, length] = blocks_[index];
    auto block = std::make_shared<Block>();
    block->data = file_.Read(position, length + 4);
    if (block->data.size() != length + 4) throw Damage(Path() + " is too short");
    Reader fields{block->data};
    fields.at = length;
    if (fields.Get<uint32_t>() != Crc(View(block->data).substr(0, length))) throw Damage(Path() + " has a damaged block at " + std::to_string(position));
    for (fields.at = 0; fields.at < length;) {
      uint64_t sequence = fields.Get<uint64_t>();
      uint32_t key = fields.Get<uint32_t>(), value = fields.Get<uint32_t>();
      Version version{fields.Take(key), sequence, std::nullopt};
      if (value != kTombstone) version.value = fields.Take(value);
      block->versions.push_back(version);
    }
    cache_.Add({number_, index}, block);
    return block;
  }

 private:
  struct Entry {
    Bytes last;
    uint64_t position;
    uint32_t length;
  };
  uint64_t number_;
  File file_;
  BlockCache& cache_;
  size_t size_ = 0;
  std::vector<Entry> blocks_;
  Bytes filter_;
};

class TableCursor : public Cursor {
 public:
  explicit TableCursor(std::shared_ptr<const Table> table) : table_(std::move(table)) {}
  void Seek(View key, uint64_t sequence, bool reverse) override {
    Version place{key, sequence, {}};
    for (index_ = table_->BlockOf(key); index_ < table_->BlockCount(); index_++) {
      block_ = table_->Read(index_);
      const auto& versions = block_->versions;
      at_ = std::lower_bound(versions.begin(), versions.end(), place, Order()) - versions.begin();
      // The versions of a key can continue in the next block.
      if (at_ < versions.size()) break;
    }
    if (reverse) Next(true);
    else Load();
  }
  void Next(bool reverse) override {
    if (!reverse) {
      if (++at_ >= block_->versions.size() && ++index_ < table_->BlockCount()) {
        block_ = table_->Read(index_);
        at_ = 0;
      }
    } else if (at_ > 0 && index_ < table_->BlockCount()) at_--;
    else if (index_ > 0) {
      block_ = table_->Read(--index_);
      at_ = block_->versions.size() - 1;
    } else {
      valid_ = false;
      return;
    }
    Load();
  }

 private:
  void Load() {
    valid_ = index_ < table_->BlockCount();
    if (valid_) version_ = block_->versions[at_];
  }
  std::shared_ptr<const Table> table_;
  std::shared_ptr<const Block> block_;
  size_t index_ = 0, at_ = 0;
};

class TableWriter {
 public:
  explicit TableWriter(const Bytes& path) : file_(path, O_CREAT | O_TRUNC | O_WRONLY) {}
  void Add(const Version& version) {
    if (block_.size() >= kBlockBytes) EndBlock();
    Put(block_, version.sequence);
    Put(block_, uint32_t(version.key.size()));
    Put(block_, version.value ? uint32_t(version.value->size()) : kTombstone);
    block_.append(version.key);
    if (version.value) block_.append(*version.value);
    if (hashes_.empty() || last_ != version.key) hashes_.push_back(Hash(version.key));
    last_ = version.key;
  }
  bool Empty() const { return hashes_.empty(); }
  void Finish() {
    if (!block_.empty()) EndBlock();
    Bytes filter(std::max<size_t>(8, hashes_.size() * kBloomBits / 8), '\0');
    uint64_t bits = filter.size() * 8;
    for (uint64_t hash : hashes_) {
      uint64_t step = (hash >> 32) | 1;
      for (size_t probe = 0; probe < kBloomProbes; probe++) {
        uint64_t bit = (uint32_t(hash) + probe * step) % bits;
        filter[bit / 8] |= 1 << (bit % 8);
      }
    }
    Bytes footer;
    Put(footer, position_);
    Put(footer, uint32_t(index_.size()));
    Put(footer, uint32_t(filter.size()));
    Put(footer, Crc(footer, Crc(filter, Crc(index_))));
    Put(footer, kMagic);
    buffer_ += index_ + filter + footer;
    file_.Append(buffer_);
    file_.Sync();
  }

 private:
  void EndBlock() {
    PutBytes(index_, last_);
    Put(index_, position_);
    Put(index_, uint32_t(block_.size()));
    position_ += block_.size() + 4;
    Put(block_, Crc(block_));
    buffer_ += block_;
    block_.clear();
    if (buffer_.size() < (256 << 10)) return;
    file_.Append(buffer_);
    buffer_.clear();
  }
  File file_;
  Bytes block_, buffer_, index_, last_;
  std::vector<uint64_t> hashes_;
  uint64_t position_ = 0;
};

// ---------------------------------------------------------------- database

class Engine {
 public:
  explicit Engine(const Bytes& directory) : directory_(directory), lock_(directory + "/lock", O_CREAT | O_RDWR) {
    // After a crash of the program, the engine's last process may still be running: wait for its end.
    lock_.Lock();
    Recover();
  }

  std::optional<Bytes> Get(View family, View key, uint64_t sequence) {
    Bytes internal = KeyOf(family, key);
    auto found = memtable_.lower_bound(Version{internal, sequence, {}});
    if (found != memtable_.end() && found->first.key == internal) return found->second;
    for (const auto& run : runs_) {
      if (!run->MayContain(internal)) continue;
      TableCursor cursor(run);
      cursor.Seek(internal, sequence, false);
      const Version* version = cursor.Current();
      if (version == nullptr || version->key != internal) continue;
      return version->value ? std::optional<Bytes>(*version->value) : std::nullopt;
    }
    return std::nullopt;
  }

  void Write(View batch, bool sync) {
    if (!failure_.empty()) throw std::runtime_error("an earlier write failed: " + failure_);
    try {
      if (memtable_bytes_ >= kMemtableBytes) FlushMemtable();
      if (Reader{batch}.Get<uint32_t>() > 0) Log(batch);
      if (sync) Sync();
    } catch (const std::exception& error) {
      failure_ = error.what();
      throw;
    }
    sequence_ = Apply(batch, sequence_ + 1);
  }

  Bytes Scan(View family, View start, View end, bool reverse, bool keys_only, uint32_t limit, uint64_t sequence) {
    Bytes from = KeyOf(family, start), to = end.empty() ? Bytes(family) + '\1' : KeyOf(family, end);
    auto cursors = Cursors();
    for (auto& cursor : cursors) cursor->Seek(reverse ? to : from, kLatest, reverse);
    Bytes entries;
    uint32_t count = 0;
    std::vector<Held> versions;
    while (count < limit && entries.size() < kPageBytes && NextKey(cursors, reverse, versions)) {
      const Bytes& key = versions[0].key;
      if (reverse ? key < from : key >= to) break;
      for (const Held& version : versions) {
        if (version.sequence > sequence) continue;
        if (!version.value) break;
        PutBytes(entries, View(key).substr(family.size() + 1));
        PutBytes(entries, keys_only ? View() : View(*version.value));
        count++;
        break;
      }
    }
    Bytes answer;
    Put(answer, count);
    return answer + entries;
  }

  uint32_t Snapshot() {
    snapshots_[++last_snapshot_] = sequence_;
    return last_snapshot_;
  }
  void Release(uint32_t snapshot) { snapshots_.erase(snapshot); }
  uint64_t SequenceOf(uint32_t snapshot) const { return snapshot == 0 ? sequence_ : snapshots_.at(snapshot); }

  void Close() {
    if (!failure_.empty()) throw std::runtime_error("an earlier write failed: " + failure_);
    Sync();
    SaveManifest(log_length_);
  }

  std::map<Bytes, Bytes> Properties() const {
    size_t bytes = 0;
    for (const auto& run : runs_) bytes += run->Size();
    return {{"tables", std::to_string(runs_.size())}, {"bytes", std::to_string(bytes)}, {"sequence", std::to_string(sequence_)}};
  }

 private:
  struct Held {
    Bytes key;
    uint64_t sequence;
    std::optional<Bytes> value;
  };

  Bytes PathOf(uint64_t number, const char* kind) const { return directory_ + "/" + std::to_string(number) + kind; }

  // ---- log: checksum, length, first sequence number, durable length before, batch

  static constexpr size_t kLogHeader = 28;

  void Log(View batch) {
    Bytes header;
    Put(header, uint32_t(batch.size()));
    Put(header, sequence_ + 1);
    Put(header, uint64_t(log_synced_));
    Bytes record;
    Put(record, kMagic);
    Put(record, Crc(batch, Crc(header)));
    record += header;
    record.append(batch);
    log_->Append(record);
    log_length_ += record.size();
  }

  void Sync() {
    if (log_synced_ == log_length_) return;
    log_->Sync();
    log_synced_ = log_length_;
  }

  struct Record {
    View batch;
    uint64_t sequence, synced;
    size_t end;
  };
  static std::optional<Record> RecordAt(View log, size_t at) {
    if (at + kLogHeader > log.size()) return std::nullopt;
    Reader fields{log, at};
    if (fields.Get<uint32_t>() != kMagic) return std::nullopt;
    uint32_t crc = fields.Get<uint32_t>(), length = fields.Get<uint32_t>();
    if (length > log.size() - at - kLogHeader) return std::nullopt;
    if (Crc(log.substr(at + 8, kLogHeader - 8 + length)) != crc) return std::nullopt;
    uint64_t sequence = fields.Get<uint64_t>(), synced = fields.Get<uint64_t>();
    return Record{log.substr(at + kLogHeader, length), sequence, synced, at + kLogHeader + length};
  }

  // Returns the last sequence number.
  uint64_t Apply(View batch, uint64_t sequence) {
    Reader fields{batch};
    for (uint32_t left = fields.Get<uint32_t>(); left > 0; left--, sequence++) {
      bool is_put = fields.Get<uint8_t>() == 1;
      View family = fields.String();
      Bytes key = KeyOf(family, fields.String());
      std::optional<Bytes> value;
      if (is_put) value = Bytes(fields.String());
      memtable_bytes_ += key.size() + (value ? value->size() : 0) + 100;
      // No reader can see a version that is newer than all snapshots and not the last one.
      auto older = memtable_.lower_bound(Version{key, kLatest, {}});
      if (older != memtable_.end() && older->first.key == key && older->first.sequence > NewestSnapshot()) {
        memtable_bytes_ -= key.size() + (older->second ? older->second->size() : 0) + 100;
        memtable_.erase(older);
      }
      memtable_.emplace(Place{std::move(key), sequence}, std::move(value));
    }
    return sequence - 1;
  }

  uint64_t NewestSnapshot() const {
    uint64_t newest = 0;
    for (const auto& [id, sequence] : snapshots_) newest = std::max(newest, sequence);
    return newest;
  }

  // ---- opening

  void Recover() {
    std::set<Bytes> used{"lock", "MANIFEST", "MANIFEST.new"};
    if (access((directory_ + "/MANIFEST").c_str(), F_OK) == 0) {
      File file(directory_ + "/MANIFEST", O_RDONLY);
      Bytes manifest = file.Read(0, file.Size());
      Reader fields{manifest};
      if (fields.Get<uint32_t>() != Crc(View(manifest).substr(4))) throw Damage("the manifest is damaged");
      next_number_ = fields.Get<uint64_t>();
      sequence_ = fields.Get<uint64_t>();
      log_number_ = fields.Get<uint64_t>();
      uint64_t length = fields.Get<uint64_t>();
      while (fields.at < manifest.size()) {
        uint64_t number = fields.Get<uint64_t>(), size = fields.Get<uint64_t>();
        if (access(PathOf(number, ".table").c_str(), F_OK) != 0) throw Damage("a table is missing");
        runs_.push_back(std::make_shared<Table>(PathOf(number, ".table"), number, cache_));
        if (runs_.back()->Size() != size) throw Damage("a table has a wrong length");
        used.insert(std::to_string(number) + ".table");
      }
      if (log_number_ > 0) Replay(log_number_, length);
      used.insert(std::to_string(log_number_) + ".log");
      for (const Bytes& name : Others(used)) unlink((directory_ + "/" + name).c_str());
    } else {
      if (!Others(used).empty()) throw Damage("the manifest is missing");
      SaveManifest(kLatest);
    }
    FlushMemtable();
  }

  void Replay(uint64_t number, uint64_t length) {
    Bytes path = PathOf(number, ".log");
    if (access(path.c_str(), F_OK) != 0) throw Damage(path + " is missing");
    File file(path, O_RDONLY);
    Bytes log = file.Read(0, file.Size());
    size_t at = 0;
    for (auto record = RecordAt(log, at); record; record = RecordAt(log, at)) {
      sequence_ = std::max(sequence_, Apply(record->batch, record->sequence));
      at = record->end;
    }
    if (length != kLatest) {
      if (at != length) throw Damage(path + " is damaged at " + std::to_string(at));
      return;
    }
    // A crash can damage the end of the log, but nothing that was durable.
    Bytes magic;
    Put(magic, kMagic);
    for (size_t later = log.find(magic, at); later != Bytes::npos; later = log.find(magic, later + 1)) {
      auto record = RecordAt(log, later);
      if (record && record->synced > at) throw Damage(path + " is damaged at " + std::to_string(at));
    }
  }

  std::vector<Bytes> Others(const std::set<Bytes>& used) const {
    DIR* directory = opendir(directory_.c_str());
    if (directory == nullptr) throw IoError("list " + directory_);
    std::vector<Bytes> others;
    while (const dirent* entry = readdir(directory)) {
      Bytes name = entry->d_name;
      if (name[0] != '.' && used.count(name) == 0) others.push_back(name);
    }
    closedir(directory);
    return others;
  }

  void SaveManifest(uint64_t log_length) {
    Bytes content;
    for (uint64_t number : {next_number_, sequence_, log_number_, log_length}) Put(content, number);
    for (const auto& run : runs_) {
      Put(content, run->Number());
      Put(content, uint64_t(run->Size()));
    }
    Bytes path = directory_ + "/MANIFEST", manifest;
    Put(manifest, Crc(content));
    {
      File file(path + ".new", O_CREAT | O_TRUNC | O_WRONLY);
      file.Append(manifest + content);
      file.Sync();
    }
    if (std::rename((path + ".new").c_str(), path.c_str()) != 0) throw IoError("rename " + path);
    SyncDirectory(directory_);
  }

  // ---- writing tables

  // Starts a new log, and writes the content of the old one to a table.
  void FlushMemtable() {
    if (!memtable_.empty()) {
      std::vector<std::unique_ptr<Cursor>> cursors;
      cursors.push_back(std::make_unique<MemtableCursor>(memtable_));
      if (auto table = WriteTable(cursors, runs_.empty())) runs_.insert(runs_.begin(), table);
    }
    uint64_t old_log = log_number_;
    log_number_ = next_number_++;
    log_ = std::make_unique<File>(PathOf(log_number_, ".log"), O_CREAT | O_TRUNC | O_WRONLY | O_APPEND);
    log_length_ = log_synced_ = 0;
    SyncDirectory(directory_);
    SaveManifest(kLatest);
    memtable_.clear();
    memtable_bytes_ = 0;
    if (old_log > 0) unlink(PathOf(old_log, ".log").c_str());
    while (runs_.size() > kRuns) MergeRuns();
  }

  // Merges the newest tables, and older ones while they are not much larger.
  void MergeRuns() {
    size_t count = 1, bytes = runs_[0]->Size();
    while (count < runs_.size() && (count < 2 || runs_[count]->Size() <= bytes * 2)) bytes += runs_[count++]->Size();
    std::vector<std::unique_ptr<Cursor>> cursors;
    for (size_t index = 0; index < count; index++) cursors.push_back(std::make_unique<TableCursor>(runs_[index]));
    auto merged = WriteTable(cursors, count == runs_.size());
    cursors.clear();
    std::vector<std::shared_ptr<Table>> old(runs_.begin(), runs_.begin() + count);
    runs_.erase(runs_.begin(), runs_.begin() + count);
    if (merged) runs_.insert(runs_.begin(), merged);
    SaveManifest(kLatest);
    for (const auto& run : old) unlink(run->Path().c_str());
  }

  // Returns null if nothing is left.
  std::shared_ptr<Table> WriteTable(std::vector<std::unique_ptr<Cursor>>& cursors, bool is_oldest) {
    std::vector<uint64_t> snapshots;
    for (const auto& [id, sequence] : snapshots_) snapshots.push_back(sequence);
    std::sort(snapshots.begin(), snapshots.end());
    // Of the versions between two snapshots, only the newest one can be read.
    auto stripe_of = [&](uint64_t sequence) { return std::lower_bound(snapshots.begin(), snapshots.end(), sequence) - snapshots.begin(); };
    for (auto& cursor : cursors) cursor->Seek("", kLatest, false);
    uint64_t number = next_number_++;
    Bytes path = PathOf(number, ".table");
    {
      TableWriter writer(path);
      std::vector<Held> versions;
      while (NextKey(cursors, false, versions)) {
        long newer = -1;
        for (const Held& version : versions) {
          long stripe = stripe_of(version.sequence);
          if (stripe == newer) continue;
          newer = stripe;
          if (!version.value && is_oldest && stripe == 0) continue;
          writer.Add({version.key, version.sequence, version.value ? std::optional<View>(*version.value) : std::nullopt});
        }
      }
      if (writer.Empty()) {
        unlink(path.c_str());
        return nullptr;
      }
      writer.Finish();
    }
    SyncDirectory(directory_);
    return std::make_shared<Table>(path, number, cache_);
  }

  // ---- reading

  std::vector<std::unique_ptr<Cursor>> Cursors() const {
    std::vector<std::unique_ptr<Cursor>> cursors;
    cursors.push_back(std::make_unique<MemtableCursor>(memtable_));
    for (const auto& run : runs_) cursors.push_back(std::make_unique<TableCursor>(run));
    return cursors;
  }

  // All versions of the next key, the newest first.
  static bool NextKey(const std::vector<std::unique_ptr<Cursor>>& cursors, bool reverse, std::vector<Held>& versions) {
    versions.clear();
    std::optional<Bytes> key;
    for (const auto& cursor : cursors) {
      const Version* current = cursor->Current();
      if (current != nullptr && (!key || (reverse ? current->key > *key : current->key < *key))) key = Bytes(current->key);
    }
    if (!key) return false;
    for (const auto& cursor : cursors) {
      for (const Version* current; (current = cursor->Current()) != nullptr && current->key == *key; cursor->Next(reverse)) {
        versions.push_back({*key, current->sequence, current->value ? std::optional<Bytes>(*current->value) : std::nullopt});
      }
    }
    std::sort(versions.begin(), versions.end(), [](const Held& left, const Held& right) { return left.sequence > right.sequence; });
    return true;
  }

  Bytes directory_;
  File lock_;
  BlockCache cache_;
  Memtable memtable_;
  size_t memtable_bytes_ = 0;
  // The newest first.
  std::vector<std::shared_ptr<Table>> runs_;
  std::unique_ptr<File> log_;
  uint64_t log_number_ = 0, log_length_ = 0, log_synced_ = 0, next_number_ = 1, sequence_ = 0;
  std::map<uint32_t, uint64_t> snapshots_;
  uint32_t last_snapshot_ = 0;
  Bytes failure_;
};

// ---------------------------------------------------------------- protocol

std::unique_ptr<Engine> engine;

Bytes Pairs(const std::map<Bytes, Bytes>& pairs) {
  Bytes answer;
  Put(answer, uint32_t(pairs.size()));
  for (const auto& [name, value] : pairs) {
    PutBytes(answer, name);
    PutBytes(answer, value);
  }
  return answer;
}

Bytes Answer(uint8_t method, Reader& request) {
  Bytes answer;
  if (method == 1) {
    request.Get<uint32_t>();
    engine = std::make_unique<Engine>(Bytes(request.String()));
    return Pairs({{"persistent", "yes"}, {"survivesProcessDeath", "yes"}, {"syncWrites", "yes"}, {"locksDirectory", "yes"}, {"snapshots", "yes"},
                  {"verifiesReads", "yes"}, {"reportsDamagedLog", "yes"}});
  }
  if (method == 2) {
    uint64_t sequence = engine->SequenceOf(request.Get<uint32_t>());
    View family = request.String();
    for (uint32_t left = request.Get<uint32_t>(); left > 0; left--) {
      auto value = engine->Get(family, request.String(), sequence);
      answer += value ? '\1' : '\0';
      if (value) PutBytes(answer, *value);
    }
  } else if (method == 3) {
    bool sync = request.Get<uint8_t>() == 1;
    engine->Write(request.data.substr(request.at), sync);
  } else if (method == 4) {
    uint64_t sequence = engine->SequenceOf(request.Get<uint32_t>());
    View family = request.String(), start = request.String(), end = request.String();
    bool reverse = request.Get<uint8_t>() == 1, keys_only = request.Get<uint8_t>() == 1;
    return engine->Scan(family, start, end, reverse, keys_only, request.Get<uint32_t>(), sequence);
  } else if (method == 5) Put(answer, engine->Snapshot());
  else if (method == 6) engine->Release(request.Get<uint32_t>());
  else if (method == 7) engine->Write(Bytes(4, '\0'), true);
  else if (method == 8) engine->Close();
  else if (method == 9) return Pairs(engine->Properties());
  return answer;
}

int main() {
  uint32_t length;
  while (std::fread(&length, 4, 1, stdin) == 1) {
    Bytes frame(length, '\0'), answer;
    if (std::fread(&frame[0], length, 1, stdin) != 1) break;
    Reader request{frame};
    uint32_t call = request.Get<uint32_t>();
    uint8_t method = request.Get<uint8_t>(), status = 0;
    try {
      answer = Answer(method, request);
    } catch (const Damage& error) {
      status = 2;
      PutBytes(answer, error.what());
    } catch (const std::exception& error) {
      status = 1;
      PutBytes(answer, error.what());
    }
    Bytes head;
    Put(head, uint32_t(answer.size() + 5));
    Put(head, call);
    Put(head, status);
    std::fwrite(head.data(), head.size(), 1, stdout);
    std::fwrite(answer.data(), answer.size(), 1, stdout);
    std::fflush(stdout);
  }
  _exit(0);
}
