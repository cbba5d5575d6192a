// Turns a system's declaration into a torture::System. The declaration `S` derives from
// Defaults<the simulator's workload>, redeclares what differs on real nodes, and adds:
//
//   using Checker = ...;  // a torture::Checker, constructed from the Options
//   using Api = ...;      // request(command), result(command, response) and perhaps event(text)
//   Api api(const Surroundings&);
//   Flags flags(const Options&, const Launch&);
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "programs.hpp"
#include "scripted_client.hpp"

namespace torture {

template <class Workload>
struct Defaults : Workload {
  using Options = typename Workload::Options;
  using Work = typename Workload::Client::Protocol::Work;
  using Loop = net::ClientLoop;

  static Loop loop(const net::ClientOptions& options, PushDriver& driver) {
    return {options, driver};
  }

  /// About how long a node may take to respond.
  static std::uint32_t timeout_ms(const Options&) { return 2'000; }

  /// Why real nodes cannot run a plan with these options, or this request. Empty if they can.
  static std::string unsupported_options(const Options&) { return {}; }
  static std::string unsupported_work(const Work&) { return {}; }

  static std::optional<Replicas> replicas(const Options&) { return {}; }
};

template <class S>
class TrialOf final : public Trial {
 public:
  TrialOf(const S& system, const typename S::Options& options)
      : system_(system), options_(options) {}

  sim::Cluster cluster() const override { return S::cluster(options_); }

  std::optional<std::string> draw_work(sim::ClientId client, core::Prng& prng) const override {
    const typename S::Work work = S::draw_work(options_, client, prng);
    if (!S::unsupported_work(work).empty()) return std::nullopt;
    return sim::to_text(work);
  }

  std::expected<void, std::string> check_work(const std::string& text) const override {
    const auto work = sim::from_text<typename S::Work>(text);
    if (!work) return std::unexpected(work.error());
    if (auto why = S::unsupported_work(*work); !why.empty()) return std::unexpected(std::move(why));
    return {};
  }

  Flags flags(const Launch& launch) const override { return S::flags(options_, launch); }

  std::optional<Replicas> replicas() const override { return S::replicas(options_); }

  std::unique_ptr<Clients> start_clients(const Scenario& scenario,
                                         const Surroundings& surroundings) const override {
    return std::make_unique<ScriptedClients<S>>(system_, options_, scenario, surroundings);
  }

 private:
  S system_;
  typename S::Options options_;
};

template <class S>
System declare(const S& declared, System system) {
  system.draw_options = [declared](core::Prng& prng) {
    return sim::to_text(declared.draw_options(prng));
  };
  system.trial =
      [declared](
          const std::string& text) -> std::expected<std::shared_ptr<const Trial>, std::string> {
    const auto options = sim::from_text<typename S::Options>(text, sim::Omitted::defaulted);
    if (!options) return std::unexpected(options.error());
    auto why = S::unsupported_options(*options);
    if (!why.empty()) return std::unexpected(std::move(why));
    return std::make_shared<TrialOf<S>>(declared, *options);
  };
  return system;
}

}  // namespace torture
