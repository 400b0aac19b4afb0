package io.diagon.script.painless;

import io.diagon.script.runtime.VectorValues;
import io.diagon.script.sandbox.Sandbox;
import java.util.List;
import java.util.function.DoubleBinaryOperator;

/**
 * The functions of OpenSearch's k-NN plugin that compare a list of numbers with the vector of a document. They throw
 * IllegalArgumentException if the dimensions differ, or if the document has no vector.
 */
public final class VectorFunctions {

    private VectorFunctions() {}

    /** The Manhattan distance: the sum of the absolute differences. */
    public static float l1Norm(List<Number> query, VectorValues vector) {
        return (float) reduce(query, vector, (a, b) -> Math.abs(a - b), Double::sum);
    }

    /** The sum of the squared differences: the Euclidean distance without its square root. */
    public static float l2Squared(List<Number> query, VectorValues vector) {
        return (float) reduce(query, vector, (a, b) -> (a - b) * (a - b), Double::sum);
    }

    /** The Chebyshev distance: the largest absolute difference in one dimension. */
    public static float lInfNorm(List<Number> query, VectorValues vector) {
        return (float) reduce(query, vector, (a, b) -> Math.abs(a - b), Math::max);
    }

    /** The dot product. It does not normalize the vectors, and may be negative. */
    public static float innerProduct(List<Number> query, VectorValues vector) {
        return (float) reduce(query, vector, (a, b) -> a * b, Double::sum);
    }

    /** The number of bits in which two vectors of bytes differ. */
    public static float hamming(List<Number> query, VectorValues vector) {
        return (float) reduce(query, vector, (a, b) -> Integer.bitCount(((int) a ^ (int) b) & 0xFF), Double::sum);
    }

    /** 0 if a vector has only zeros. */
    public static float cosineSimilarity(List<Number> query, VectorValues vector) {
        return cosineSimilarity(query, vector, reduce(query, vector, (a, _) -> a * a, Double::sum));
    }

    /** @param querySquares the sum of the squares of the query's numbers */
    public static float cosineSimilarity(List<Number> query, VectorValues vector, Number querySquares) {
        double lengths = Math.sqrt(querySquares.doubleValue() * reduce(query, vector, (_, b) -> b * b, Double::sum));
        return lengths == 0 ? 0 : (float) (reduce(query, vector, (a, b) -> a * b, Double::sum) / lengths);
    }

    private static double reduce(
            List<Number> query, VectorValues vector, DoubleBinaryOperator term, DoubleBinaryOperator combine) {
        if (query.size() != vector.dimension()) {
            throw new IllegalArgumentException(
                    "query vector dimension mismatch. Expected: " + vector.dimension() + ", Given: " + query.size());
        }
        Sandbox.count(query.size());
        double result = 0;
        int i = 0;
        for (Number number : query) {
            result = combine.applyAsDouble(result, term.applyAsDouble(number.floatValue(), vector.element(i++)));
        }
        return result;
    }
}
