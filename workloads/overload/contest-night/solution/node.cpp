// The club's web server. It gets each thumbnail from the renderer, which can do ten a second.
#include <algorithm>

#include "node_support.hpp"

constexpr const char* renderer = "n2";
constexpr int client_timeout_ms = 3000;
constexpr int attempt_timeout_ms = 800;
constexpr int max_attempts = 3;

// Since step 1: each request earns a token, and tokens pay for retries.
constexpr int retry_cost = 10;
constexpr int max_tokens = 5 * retry_cost;

// Since step 3: 600 ms of work, so that an admitted request is done before its first timeout.
constexpr std::size_t max_pending = 6;

struct Thumbnail {  // a client's request; no two have the same photo
  std::int64_t photo = 0;
  LAB_FIELDS(Thumbnail, photo)
};
struct ThumbnailOk {
  LAB_FIELDS(ThumbnailOk)
};
struct Render {  // to the renderer
  std::int64_t photo = 0;
  std::optional<std::int64_t> deadline;  // on the renderer's wall clock
  LAB_FIELDS(Render, photo, deadline)
};
struct Rendered {
  std::int64_t photo = 0;
  std::int64_t clock = 0;  // the renderer's wall clock when it sent this
  LAB_FIELDS(Rendered, photo, clock)
};
struct Skipped {  // the job could not have been finished by its deadline
  std::int64_t photo = 0;
  std::int64_t clock = 0;
  LAB_FIELDS(Skipped, photo, clock)
};

class Web : public lab::Node {
 public:
  using Requests = std::variant<Thumbnail>;
  using Messages = std::variant<Rendered, Skipped>;

  // ANCHOR: on_request
  void on_request(const lab::Caller& caller, const Thumbnail& request) {
    const Pending pending{caller, now() + client_timeout_ms};

    // Since step 3: shed what the renderer could not do soon.
    if (pending_.size() >= max_pending) return reply(caller, lab::Error{lab::unavailable});

    // Since step 1: the cap keeps a long calm from paying for a storm.
    tokens_ = std::min(tokens_ + 1, max_tokens);

    pending_[request.photo] = pending;
    attempt(request.photo);
  }
  // ANCHOR_END: on_request

  template <class Result>  // Rendered or Skipped
  // ANCHOR: on_message
  void on_message(const std::string& /*sender*/, const Result& message) {
    if (std::is_same_v<Result, Rendered> && pending_.contains(message.photo)) {
      finish(message.photo, ThumbnailOk{});
    }

    // Since step 2: a delayed message understates the offset, so the largest sample is the best.
    const std::int64_t sample = message.clock - now();
    offset_ = std::max(offset_.value_or(sample), sample);
  }
  // ANCHOR_END: on_message

  void on_timer(const std::string& name) override {
    const std::int64_t photo = std::stoll(name);
    const Pending& pending = pending_.at(photo);
    if (now() >= pending.expires) return finish(photo, lab::Error{lab::unavailable});
    if (pending.attempts < max_attempts && may_retry()) return attempt(photo);
    set_timer(name, pending.expires - now());  // an earlier attempt may still succeed
  }

  lab::Json view() const override { return lab::Json::object({{"pending", pending_.size()}}); }

 private:
  struct Pending {
    lab::Caller caller;
    std::int64_t expires = 0;  // when the client gives up, by now()
    int attempts = 0;
  };

  bool may_retry() {
    // Step 1: decide whether the renderer can afford a retry.
    if (tokens_ < retry_cost) return false;
    tokens_ -= retry_cost;

    return true;
  }

  // ANCHOR: attempt
  void attempt(std::int64_t photo) {
    Pending& pending = pending_.at(photo);
    Render job{photo, std::nullopt};

    // Step 2: give the job a deadline.
    if (offset_) job.deadline = pending.expires + *offset_;

    send(renderer, job);
    const std::int64_t backoff_ms = random(100, 200)
                                    << pending.attempts;  // exponential, with jitter
    ++pending.attempts;
    set_timer(std::to_string(photo),
              std::min(attempt_timeout_ms + backoff_ms, pending.expires - now()));
  }
  // ANCHOR_END: attempt

  void finish(std::int64_t photo, const auto& result) {
    reply(pending_.at(photo).caller, result);
    pending_.erase(photo);
    cancel_timer(std::to_string(photo));
  }

  std::map<std::int64_t, Pending> pending_;  // by photo

  // Since step 1: the retry budget.
  int tokens_ = max_tokens;

  // Since step 2: the renderer's clock is at least this far ahead of now().
  std::optional<std::int64_t> offset_;
};

void lab::define(Protocol& protocol) { protocol.add<Web>(); }
