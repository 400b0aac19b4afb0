/** The code that runs in the worker of a data node. */
@NullMarked
package io.diagon.analysis.worker;

import org.jspecify.annotations.NullMarked;
