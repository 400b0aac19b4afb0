package io.diagon.analysis;

import com.uber.h3core.H3Core;
import io.diagon.error.ErrorCode;
import io.diagon.error.SearchException;
import io.diagon.protocol.text.TextRequest;
import io.diagon.protocol.text.TextResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The cells of {@code geohex_grid}, by Uber's H3. The first call unpacks its native code. Thread-safe. */
final class Hexagons {
    private static @Nullable H3Core library;

    private Hexagons() {}

    static void find(TextRequest.Hexagons points, TextResponse.Builder response) {
        H3Core h3 = library();
        for (int i = 0; i < points.getDegreesCount(); i += 2) {
            response.addHexagons(
                    h3.latLngToCell(points.getDegrees(i), points.getDegrees(i + 1), points.getResolution()));
        }
    }

    private static synchronized H3Core library() {
        try {
            library = library == null ? H3Core.newInstance() : library;
            return library;
        } catch (IOException | UnsatisfiedLinkError failure) {
            throw new SearchException(ErrorCode.INTERNAL, "cannot load H3 from java.io.tmpdir: " + failure, failure);
        }
    }
}
