package io.diagon.cluster;

/** The version of a service. */
public final class BuildVersion {
    private BuildVersion() {}

    /** The version in the manifest of the class's jar; {@code dev} outside a jar. */
    public static String of(Class<?> part) {
        String version = part.getPackage().getImplementationVersion();
        return version == null ? "dev" : version;
    }
}
