/** Tests of the files that go with the services: licences and Dockerfiles. */
@NullMarked
package io.diagon.cluster.packaging;

import org.jspecify.annotations.NullMarked;
