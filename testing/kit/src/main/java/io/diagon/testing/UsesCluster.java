package io.diagon.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Lends a running cluster of separate processes to a test class. Its tests and its {@code BeforeAll} method get it as a
 * parameter of the type {@link LocalCluster}.
 *
 * <p>The cluster has no indices and no settings. The class may stop, kill and add nodes, and fails if another node
 * dies. A class that configures data nodes asks for none and starts them. One that configures other nodes, or gets
 * requests blocked, starts its own {@link LocalCluster}.
 */
@Target(ElementType.TYPE)
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ClusterPool.class)
public @interface UsesCluster {
    int masters() default 1;

    /** The nodes are named {@code data-node-0}, {@code data-node-1} and so on. */
    int dataNodes();
}
