// "thumbnail.hpp" is the reader's.
#include "answer.hpp"

#include "height.hpp"
#include "interface.hpp"
#include "thumbnail.hpp"

void exercise::use_answer() {
  linked<Encode>() = [](const Encode& encode) {
    ::queue::Thumbnail thumbnail;
    thumbnail.photo = encode.job.photo;
    thumbnail.width = encode.job.width;
    payload::set_height(thumbnail, encode.job.height);
    return ::queue::encode(thumbnail);
  };
  linked<Decode>() = [](const Decode& decode) -> Decoded {
    const auto thumbnail = ::queue::decode(decode.payload);
    if (!thumbnail) return {};
    return {Job{thumbnail->photo, thumbnail->width, payload::height_of(*thumbnail)}};
  };
}
