package io.diagon.testing;

import java.util.Comparator;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.ClassDescriptor;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;

/** Orders test classes so that the cluster of {@link UsesCluster} only grows, because each start of a node costs seconds. Other classes come first. */
public final class SmallClustersFirst implements ClassOrderer {
    @Override
    public void orderClasses(ClassOrdererContext context) {
        context.getClassDescriptors()
                .sort(by(UsesCluster::masters)
                        .thenComparing(by(UsesCluster::dataNodes))
                        .thenComparing(test -> test.getTestClass().getName()));
    }

    private static Comparator<ClassDescriptor> by(ToIntFunction<UsesCluster> nodes) {
        return Comparator.comparingInt(test ->
                test.findAnnotation(UsesCluster.class).map(nodes::applyAsInt).orElse(0));
    }
}
