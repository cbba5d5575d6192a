#include "net/disk_thread.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace net {

namespace {

template <class T>
void move_to_end(std::vector<T> from, std::vector<T>& to) {
  to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
}

/// For a warning about a full disk.
std::string describe_space(const disk::Store& store) {
  const std::optional<std::uint64_t> available = store.free_bytes();
  const std::uint64_t needed = store.needed_bytes();
  const std::string need = "the node needs about " + std::to_string(needed) + " free bytes";
  if (!available) return "The file system does not report its free space, and " + need;
  return std::to_string(*available) + " bytes are available, and " + need +
         (*available < needed ? "" : ", so check for a quota");
}

}  // namespace

std::uint64_t size_of(const disk::RawWrite& write) {
  std::uint64_t bytes = 0;
  for (const core::Bytes& record : write.records) bytes += record.size();
  return bytes;
}

DiskThread::DiskThread(disk::Store store, std::chrono::milliseconds full_disk_retry, bool gathers,
                       std::function<void()> wake)
    : store_(std::move(store)),
      full_disk_retry_(full_disk_retry),
      gathers_(gathers),
      wake_(std::move(wake)),
      thread_([this] { run(); }) {}

DiskThread::~DiskThread() {
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

void DiskThread::submit(std::vector<disk::RawWrite>&& writes, std::vector<core::Load>&& loads) {
  if (writes.empty() && loads.empty()) return;
  {
    const std::lock_guard lock(mutex_);
    move_to_end(std::move(writes), submitted_.writes);
    move_to_end(std::move(loads), submitted_.loads);
    waiting_writes_ = submitted_.writes.size();
  }
  changed_.notify_one();
}

DiskDone DiskThread::collect() {
  const std::lock_guard lock(mutex_);
  done_is_new_ = false;
  return std::exchange(done_, {});
}

std::string DiskThread::metrics() {
  const std::string duration = "lab_disk_sync_duration_seconds";
  std::string out;
  append_metric(out, "lab_data_bytes", "gauge", "Size of the data folder.", bytes_used_.load());
  append_metric(out, "lab_snapshots_abandoned_total", "counter",
                "Snapshots that did not fit on the disk.", abandoned_snapshots_.load());
  append_metric_head(out, duration, "histogram", "Writing and syncing one batch of writes.");
  const std::lock_guard lock(mutex_);
  sync_latency_.append_to(out, duration, "");
  return out;
}

void DiskThread::run() {
  while (std::optional<Work> work = wait_for_work()) {
    carry_out(std::move(*work));
    prepare();
    report_room();
    bytes_used_ = store_.bytes_used();
  }
}

/// None when the thread is to end. Empty work when the disk has something of its own to do.
std::optional<DiskThread::Work> DiskThread::wait_for_work() {
  std::unique_lock lock(mutex_);
  const auto has_news = [this] { return stopping_ || (!failed_ && has_work()); };
  if (!failed_ && store_.wants_prepare()) {
    changed_.wait_until(lock, room_ ? prepare_at_ : std::min(prepare_at_, tick_at_), has_news);
  } else if (!failed_ && !store_.room()) {
    changed_.wait_until(lock, tick_at_, has_news);
  } else {
    changed_.wait(lock, has_news);
  }
  if (stopping_ && (failed_ || !has_work())) return std::nullopt;
  waiting_writes_ = 0;
  return std::exchange(submitted_, {});
}

bool DiskThread::has_work() const {
  return !submitted_.writes.empty() || !submitted_.loads.empty();
}

void DiskThread::carry_out(Work work) {
  if (work.writes.empty() && work.loads.empty()) return;
  DiskDone done;
  if (!work.writes.empty()) {
    done.writes = work.writes.size();
    for (const disk::RawWrite& write : work.writes) done.bytes += size_of(write);
    for (disk::RawWrite& write : work.writes) commit_.add(std::move(write));
    const SteadyTime start = std::chrono::steady_clock::now();
    disk::Result<void> started = commit_.start(store_);
    if (!started) return fail(std::move(started).error());
    disk::Result<std::vector<core::Persisted>> persisted = commit_.finish(store_);
    if (!persisted) return fail(std::move(persisted).error());
    done.persisted = std::move(*persisted);
    done.syncs = 1;
    done.sync_time = std::chrono::steady_clock::now() - start;
  }
  for (const core::Load& load : work.loads) {
    done.loaded.push_back({load.load, store_.read(load.lane, load.first, load.last)});
  }
  const std::uint64_t expected = waiting_writes_ + done.writes;
  const std::chrono::nanoseconds sync_time = done.sync_time;
  publish(std::move(done));
  if (gathers_) gather(expected, sync_time);
}

/// The clients that were just acknowledged are about to send their next writes. If the next sync
/// started without them, clients would form two groups, each waiting for the other's sync as well
/// as its own. Waiting longer than a sync takes would cost more than it saves.
void DiskThread::gather(std::uint64_t expected, std::chrono::nanoseconds sync_time) {
  const auto limit = std::min<std::chrono::nanoseconds>(sync_time, max_busy_wait);
  busy_wait_.until(std::chrono::steady_clock::now() + limit,
                   [&] { return waiting_writes_ >= expected; });
}

/// Sets space aside, a piece at a time, so that no write has to wait long for it.
void DiskThread::prepare() {
  if (failed_ || !store_.wants_prepare()) return;
  const SteadyTime now = std::chrono::steady_clock::now();
  if (now < prepare_at_) return;
  const disk::Result<bool> more = store_.prepare();
  if (!more) return fail(more.error());
  if (!*more && store_.wants_prepare()) prepare_at_ = now + full_disk_retry_;
}

/// Tells the core when the disk fills up or has space again, and when to retry a snapshot.
void DiskThread::report_room() {
  if (failed_) return;
  std::optional<core::SnapshotRetry> retry;
  if (const SteadyTime now = std::chrono::steady_clock::now(); now >= tick_at_) {
    tick_at_ = now + full_disk_retry_;
    auto ticked = store_.tick();
    if (!ticked) return fail(std::move(ticked).error());
    retry = *ticked;
  }
  const std::uint64_t abandoned = store_.abandoned_snapshots();
  if (abandoned_snapshots_.exchange(abandoned) != abandoned) {
    spdlog::warn(
        "a snapshot does not fit on the disk. {}. No data is lost, and the node retries by itself "
        "once space is freed",
        describe_space(store_));
  }
  if (room_ && !store_.room()) {
    spdlog::warn("the disk is full, so new data is rejected. {}", describe_space(store_));
  }
  if (!room_ && store_.room()) spdlog::info("the disk has free space again");
  if (store_.room() == room_ && !retry) return;
  room_ = store_.room();
  DiskDone done;
  done.room = {{room_, retry}};
  publish(std::move(done));
}

void DiskThread::fail(disk::Error error) {
  failed_ = true;
  DiskDone done;
  done.failed = std::move(error);
  publish(std::move(done));
}

void DiskThread::publish(DiskDone done) {
  bool wake = false;
  {
    const std::lock_guard lock(mutex_);
    move_to_end(std::move(done.persisted), done_.persisted);
    move_to_end(std::move(done.loaded), done_.loaded);
    move_to_end(std::move(done.room), done_.room);
    if (done.failed) done_.failed = std::move(done.failed);
    done_.syncs += done.syncs;
    if (done.syncs > 0) {
      done_.sync_time = done.sync_time;
      sync_latency_.observe(done.sync_time);
    }
    done_.writes += done.writes;
    done_.bytes += done.bytes;
    wake = !std::exchange(done_is_new_, true);
  }
  if (wake) wake_();
}

}  // namespace net
