/** Mustache templates, whose values come from documents. */
@NullMarked
package io.diagon.dsl.template;

import org.jspecify.annotations.NullMarked;
