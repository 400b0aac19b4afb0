package io.diagon.kubernetes;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;

/**
 * Excludes the auto-configuration of Spring Cloud. It would create the Kubernetes client on the main thread, rebind all
 * properties when one changes, and slow down the start outside of Kubernetes.
 */
final class SpringCloudFilter implements AutoConfigurationImportFilter {
    @Override
    public boolean[] match(@Nullable String[] classes, AutoConfigurationMetadata metadata) {
        boolean[] wanted = new boolean[classes.length];
        for (int i = 0; i < classes.length; i++) {
            String name = classes[i];
            wanted[i] = name != null && !name.startsWith("org.springframework.cloud.");
        }
        return wanted;
    }
}
