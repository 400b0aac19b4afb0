package io.diagon.script.runtime;

import io.diagon.block.BlockColumn;
import io.diagon.protocol.common.ValueFormat;
import java.io.IOException;
import java.net.InetAddress;
import org.apache.lucene.geo.GeoEncodingUtils;
import org.apache.lucene.util.BytesRef;
import org.opensearch.common.geo.GeoPoint;
import org.opensearch.common.network.InetAddresses;
import org.opensearch.index.fielddata.AbstractSortedNumericDocValues;
import org.opensearch.index.fielddata.MultiGeoPointValues;
import org.opensearch.index.fielddata.ScriptDocValues;
import org.opensearch.index.fielddata.SortedBinaryDocValues;
import org.opensearch.index.fielddata.SortedNumericDoubleValues;

/**
 * Presents a column of the engine as the doc values that the classes of OpenSearch's script API read. Documents are
 * positions in the block.
 */
public final class ColumnValues extends AbstractSortedNumericDocValues {
    private final BlockColumn column;
    private int next;
    private int count;

    private ColumnValues(BlockColumn column) {
        this.column = column;
    }

    static ScriptDocValues<?> of(BlockColumn column) {
        ColumnValues values = new ColumnValues(column);
        return switch (column.kind()) {
            case LONG, KIND_UNSPECIFIED, UNRECOGNIZED -> new ScriptDocValues.Longs(values);
            case UNSIGNED_LONG -> new ScriptDocValues.UnsignedLongs(values);
            case BOOLEAN -> new ScriptDocValues.Booleans(values);
            case DATE, DATE_NANOS -> new ScriptDocValues.Dates(values, column.kind() == ValueFormat.Kind.DATE_NANOS);
            case DOUBLE -> new ScriptDocValues.Doubles(values.new Doubles());
            case GEO_POINT -> new ScriptDocValues.GeoPoints(values.new Points());
            case STRING, IP -> new ScriptDocValues.Strings(values.new Texts());
        };
    }

    /** Of an encoded point, in degrees. */
    public static double latitude(long point) {
        return GeoEncodingUtils.decodeLatitude((int) (point >> Integer.SIZE));
    }

    /** Of an encoded point, in degrees. */
    public static double longitude(long point) {
        return GeoEncodingUtils.decodeLongitude((int) point);
    }

    @Override
    public boolean advanceExact(int document) {
        next = column.first(document);
        count = column.count(document);
        return count > 0;
    }

    @Override
    public int docValueCount() {
        return count;
    }

    @Override
    public long nextValue() {
        return column.bits(next++);
    }

    private final class Doubles extends SortedNumericDoubleValues {
        @Override
        public boolean advanceExact(int document) {
            return ColumnValues.this.advanceExact(document);
        }

        @Override
        public int docValueCount() {
            return count;
        }

        @Override
        public double nextValue() {
            return column.asDouble(next++);
        }
    }

    private final class Points extends MultiGeoPointValues {
        @Override
        public boolean advanceExact(int document) {
            return ColumnValues.this.advanceExact(document);
        }

        @Override
        public int docValueCount() {
            return count;
        }

        @Override
        public GeoPoint nextValue() {
            long bits = column.bits(next++);
            return new GeoPoint(latitude(bits), longitude(bits));
        }
    }

    private final class Texts extends SortedBinaryDocValues {
        @Override
        public boolean advanceExact(int document) {
            return ColumnValues.this.advanceExact(document);
        }

        @Override
        public int docValueCount() {
            return count;
        }

        @Override
        public BytesRef nextValue() throws IOException {
            byte[] bytes = column.bytes(next++);
            return column.kind() == ValueFormat.Kind.IP
                    ? new BytesRef(InetAddresses.toAddrString(InetAddress.getByAddress(bytes)))
                    : new BytesRef(bytes);
        }
    }
}
