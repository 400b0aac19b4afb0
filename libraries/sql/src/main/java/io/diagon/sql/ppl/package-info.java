/** PPL. Each command reads its tokens, and puts nodes of Calcite on top of the plan of the commands before it. */
@NullMarked
package io.diagon.sql.ppl;

import org.jspecify.annotations.NullMarked;
