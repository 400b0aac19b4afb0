/** Runs sentence models with ONNX Runtime and the tokenizers of Hugging Face. */
@NullMarked
package io.diagon.onnx;

import org.jspecify.annotations.NullMarked;
