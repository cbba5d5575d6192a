// The floor: the broker's three requests per job, against floor_server. That server holds no jobs,
// so they go from producers to workers through this process's memory.
#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>

#include "rig/http.hpp"
#include "rival.hpp"

namespace bench {

namespace {

struct SharedJobs {
  std::mutex mutex;
  std::condition_variable added;
  std::deque<std::string> jobs;
};

class FloorClient : public Producer, public Worker {
 public:
  FloorClient(std::uint16_t port, SharedJobs& shared) : connection_(port), shared_(shared) {}

  void put(const std::vector<std::string>& jobs) override {
    body_.clear();
    for (const std::string& job : jobs) body_ += job;
    exchange(body_);
    const std::lock_guard lock(shared_.mutex);
    shared_.jobs.insert(shared_.jobs.end(), jobs.begin(), jobs.end());
    shared_.added.notify_all();
  }

  std::vector<std::string> take(std::uint32_t most) override {
    std::vector<std::string> taken;
    std::unique_lock lock(shared_.mutex);
    shared_.added.wait_for(lock, std::chrono::milliseconds(empty_wait_ms),
                           [this] { return !shared_.jobs.empty(); });
    for (; taken.size() < most && !shared_.jobs.empty(); shared_.jobs.pop_front()) {
      taken.push_back(std::move(shared_.jobs.front()));
    }
    lock.unlock();
    if (!taken.empty()) exchange({});
    return taken;
  }

  void ack() override { exchange({}); }

 private:
  void exchange(std::string_view body) {
    if (connection_.ask("POST", "/", body).status != 204) throw Wrong("the floor's server failed");
  }

  HttpConnection connection_;
  SharedJobs& shared_;
  std::string body_;
};

class Floor : public Rival {
 public:
  Floor(const std::string& program, const Setting& setting) : port_(free_port()) {
    server_ = std::make_unique<Server>("floor", setting.folder,
                                       std::vector{program, std::to_string(port_)});
    server_->wait_for(port_);
  }

  std::unique_ptr<Producer> producer() override {
    return std::make_unique<FloorClient>(port_, shared_);
  }
  std::unique_ptr<Worker> worker(std::uint32_t, std::uint32_t) override {
    return std::make_unique<FloorClient>(port_, shared_);
  }

 private:
  std::uint16_t port_;
  SharedJobs shared_;
};

}  // namespace

std::unique_ptr<Rival> start_floor(const std::string& program, const Setting& setting) {
  return std::make_unique<Floor>(program, setting);
}

}  // namespace bench
