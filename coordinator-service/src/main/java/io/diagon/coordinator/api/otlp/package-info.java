/** Takes the logs of OpenTelemetry's SDKs and collector. */
@NullMarked
package io.diagon.coordinator.api.otlp;

import org.jspecify.annotations.NullMarked;
