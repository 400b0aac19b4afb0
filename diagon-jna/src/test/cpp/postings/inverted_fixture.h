#pragma once

#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "postings/inverted_reader.h"
#include "postings/inverted_writer.h"
#include "suite.h"

namespace diagon {

using Postings = std::map<uint32_t, std::vector<uint32_t>>;  // document to positions
// Writes and opens postings lists, from terms in every document to rare ones, and has a model of them.
class InvertedTest : public ::testing::Test {
 protected:
  static constexpr uint32_t kDocs = 20'000;

  void SetUp() override {
    random_.seed(test_seed());
    for (uint32_t gap : {1u, 2u, 3u, 8u, 40u, 300u, 9'000u}) {
      Postings postings;
      for (uint32_t doc = random_() % gap; doc < kDocs; doc += 1 + random_() % (gap * 2 - 1)) {
        auto& positions = postings[doc];
        uint32_t position = 0;
        for (unsigned i = 0; i <= random_() % 4; ++i) positions.push_back(position += random_() % 500);
      }
      model_["term" + std::to_string(gap)] = std::move(postings);
    }
    std::vector<uint8_t> norms(kDocs);
    for (auto& norm : norms) norm = static_cast<uint8_t>(1 + random_() % 200);
    norms_ = norms;
    SectionWriter out;
    InvertedWriter writer(out, kDocs, {.freqs = true, .positions = true}, std::move(norms));
    for (const auto& [term, postings] : model_) {
      for (const auto& [doc, positions] : postings)
        writer.add_posting(doc, static_cast<uint32_t>(positions.size()), positions.data());
      writer.end_term(term);
    }
    writer.finish("f");
    file_ = SectionFile::of_bytes(out.finish(), "test");
    field_ = std::make_unique<InvertedReader>(*file_, "f", kDocs);
  }

  std::mt19937 random_;
  std::map<std::string, Postings> model_;
  std::vector<uint8_t> norms_;
  std::shared_ptr<const SectionFile> file_;
  std::unique_ptr<const InvertedField> field_;
};

}  // namespace diagon
