package io.diagon.dsl.reduce;

import io.diagon.protocol.aggregation.GeoGrid;
import io.diagon.protocol.aggregation.TermsAggregation;

/** The aggregations whose buckets have keys. They share one released message, and only this class tells them apart. */
public enum TermsKind {
    TERMS,
    MULTI_TERMS,
    RARE_TERMS,
    SIGNIFICANT_TERMS,
    SIGNIFICANT_TEXT,
    ADJACENCY_MATRIX,
    GEOHASH_GRID,
    GEOTILE_GRID,
    GEOHEX_GRID;

    /** An empty message gives {@link #TERMS}. */
    public static TermsKind of(TermsAggregation terms) {
        if (terms.hasSignificance()) {
            return terms.getSignificantText() ? SIGNIFICANT_TEXT : SIGNIFICANT_TERMS;
        }
        if (terms.hasGrid()) {
            GeoGrid grid = terms.getGrid();
            return grid.getTiles() ? GEOTILE_GRID : grid.getHexagons() ? GEOHEX_GRID : GEOHASH_GRID;
        }
        if (terms.hasAdjacencyMatrix()) {
            return ADJACENCY_MATRIX;
        }
        return terms.getKeySourcesCount() > 0 ? MULTI_TERMS : terms.getMaxDocCount() > 0 ? RARE_TERMS : TERMS;
    }

    /** Whether it compares the matches with all documents. */
    public boolean isSignificant() {
        return this == SIGNIFICANT_TERMS || this == SIGNIFICANT_TEXT;
    }

    /** Whether its keys are cells. */
    public boolean isGrid() {
        return this == GEOHASH_GRID || this == GEOTILE_GRID || this == GEOHEX_GRID;
    }

    /** Whether the response counts the documents of the buckets that it leaves out. */
    boolean countsOthers() {
        return this == TERMS || this == MULTI_TERMS;
    }
}
