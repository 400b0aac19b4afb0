package io.diagon.cluster;

import java.util.ResourceBundle;

/** The version of the services. */
public final class BuildVersion {
    /** The version of the Maven project, also outside a jar. */
    public static final String CURRENT =
            ResourceBundle.getBundle("io.diagon.cluster.build").getString("version");

    private BuildVersion() {}
}
