package io.diagon.testing;

import java.util.Comparator;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;

/**
 * Orders test classes so that the cluster of {@link UsesCluster} starts each node once, because a start costs seconds
 * and a stop does not. Classes with their own cluster come first, then those with their own data nodes, and then the
 * others from the largest cluster to the smallest.
 */
public final class FewestNodeStarts implements ClassOrderer {
    @Override
    public void orderClasses(ClassOrdererContext context) {
        context.getClassDescriptors()
                .sort(by(UsesCluster::masters)
                        .thenComparing(by(needs -> needs.dataNodes() == 0 ? Integer.MIN_VALUE : -needs.dataNodes()))
                        .thenComparing(test -> test.getTestClass().getName()));
    }

    private static Comparator<ClassDescriptor> by(ToIntFunction<UsesCluster> nodes) {
        return Comparator.comparingInt(test ->
                test.findAnnotation(UsesCluster.class).map(nodes::applyAsInt).orElse(0));
    }
}
