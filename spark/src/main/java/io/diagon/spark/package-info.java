/**
 * The connector for Apache Spark 4. It reads through the export API and writes through {@code _bulk}. It runs on Java
 * 17 with the libraries of Spark alone, so it shares no code with the services.
 */
@NullMarked
package io.diagon.spark;

import org.jspecify.annotations.NullMarked;
