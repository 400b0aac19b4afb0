package io.diagon.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.diagon.cluster.ClusterState;
import io.diagon.protocol.script.Script;
import io.diagon.script.sandbox.Sandbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PainlessSandboxTest {
    private static final Scripts SCRIPTS = new Scripts(_ -> ClusterState.UNKNOWN);
    /** A text of a million characters. */
    private static final String LONG = "def s = 'a'; for (int i = 0; i < 20; i++) { s += s } ";
    /** Sixty lists, of which each contains the next twice. */
    private static final String DOUBLED =
            "def l = []; def at = l; for (int i = 0; i < 60; i++) { def n = []; at.add(n); at.add(n); at = n } ";

    private static Script script(String source) {
        return Script.newBuilder().setLang("painless").setSource(source).build();
    }

    private static String run(String source) {
        return InSandbox.run(() -> SCRIPTS.run(script(source), _ -> {}));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        long n = 0; for (int i = 0; i < 900000; i++) { n += i } n => 404999550000
        int f(int n) { n < 2 ? n : f(n - 1) + f(n - 2) } f(25) => 75025
        def l = []; for (int i = 0; i < 100000; i++) { l.add(i) } l.size() => 100000
        def m = [:]; for (int i = 0; i < 50000; i++) { m['k' + i % 1000] = [i] } m.size() => 1000
        def b = new StringBuilder(); for (int i = 0; i < 100000; i++) { b.append('xy') } b.length() => 200000
        void f() { throw new Exception() } int n = 0; for (int i = 0; i < 600; i++) { try { f() } catch (Exception e) \
        { n++ } } n => 600
        [3, 1, 2].stream().sorted().map(String::valueOf).collect(Collectors.joining('-')) => 1-2-3
        def l = ['b', 'aa', 'a']; l.sort(Comparator.comparing(String::length).thenComparing(Comparator.naturalOrder()))\
        ; l => [a, b, aa]
        /(a|b)*c?(?=x)/.matcher('abx').replaceFirst('_') => _x
        'a1b22'.replaceAll(/[0-9]+/, m -> '$' + m.group().length()) => a$1b$2
        def s = 'a1b2'; s.replaceFirst(/[0-9]/, m -> '_') => a_b2
        Map m = [1: 'a']; [1, 1].stream().collect(Collectors.mapping(m::get, Collectors.joining())) => aa
        BigInteger.TEN.pow(30).add(BigInteger.ONE).and(BigInteger.ONE) => 1
        def l = []; ['1', '2'].stream().map(Integer::parseInt).forEach(l::add); l => [1, 2]
        [[2, 1], [1]].stream().flatMap(List::stream).collect(Collectors.toCollection(TreeSet::new)).size() => 2
        String.format('%05.1f', new def[] {2.5}) => 002.5
        def l = []; [1].iterator().forEachRemaining(l::add); l => [1]
        def l = [1]; [1, 2].stream().filter(l::contains).count() => 1
        new Formatter().format('%s', new def[] {1}).toString() => 1
        int[][] a = new int[2][2]; a[1][1] = 3; a => [[0, 0], [0, 3]]
        """)
    void ordinaryScriptsStayWithinTheLimits(String source, String result) {
        assertThat(run(source)).isEqualTo(result);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "def s = 'a'; for (int i = 0; i < 40; i++) { s += s } 1",
                "def l = []; for (int i = 0; i < 900000; i++) { l.add(new long[1000]) } 1",
                "def a = new byte[2000000000]; 1",
                "def a = new int[50000][50000][0]; 1",
                "new StringBuilder().setLength(2000000000); 1",
                "def b = new StringBuilder(); b.length = 2000000000; 1",
                "Collections.nCopies(2000000000, 1).toArray().length",
                "IntStream.range(0, 2000000000).boxed().map(i -> [i]).toArray().length",
                "String.format('%2000000000s', new def[] {1})",
                LONG + "s.replace('', s)",
                LONG + "/a/.matcher(s).replaceAll(s)",
                LONG + "String.join(s, Collections.nCopies(5000, ''))",
                LONG + "IntStream.range(0, 5000).boxed().collect(Collectors.mapping(i -> s, Collectors.joining()))",
                "Collections.nCopies(1000000, new GregorianCalendar()).toString().length()",
                LONG + "Map m = [0: s]; Collections.nCopies(1000, 0).stream()"
                        + ".collect(Collectors.mapping(m::get, Collectors.joining())).length()",
                "Function same(Function f) { f } " + LONG + "Map m = [0: s]; "
                        + "Collections.nCopies(900, 0).collect(same(m::get).andThen(String::toUpperCase)).size()",
                LONG + "s.replaceAll(/a/, Object::toString).length()",
                DOUBLED + "l.hashCode()",
                DOUBLED + "'' + l",
                DOUBLED + "[l: 1]",
                DOUBLED + "Map m = [1: 1]; m[l.size() > 0 ? l : 'a'].value",
                DOUBLED + "new HashSet().add(l)",
                DOUBLED + "l.collect(Object::toString)"
            })
    void memoryIsLimited(String source) {
        assertThat(run(source)).containsAnyOf("allocates more than", "computes longer than");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
        int i = 0; while (i >= 0) { i = 1 } i => maximum number of statements
        int f(int n) { n == 0 ? 1 : f(n - 1) + f(n - 1) } f(100) => instructions
        int f(int n) { try { return n == 0 ? 1 : f(n - 1) + f(n - 1) } catch (Exception e) { return 0 } } f(100) \
        => instructions
        int f(int n) { f(n + 1) } f(0) => levels deep
        LongStream.range(0, Long.MAX_VALUE).sum() => instructions
        def f = Function.identity(); for (int i = 0; i < 60; i++) { f = f.andThen(f) } f.apply(1) \
        => runtime error: the script
        BigInteger.TEN.pow(100000000) => too many digits
        new BigDecimal('1e999999999').toPlainString() => too many digits
        'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa!' ==~ /(a+)+(a+)+b/ => too many characters
        String.join('', Collections.nCopies(500, 'a')).replaceAll(/a*a*a*a*a*a*a*a*a*a*a*a*b/, m -> '') \
        => runtime error: the script
        'a' ==~ /(((){999}){999}){999}/ => too many ways
        'a' ==~ /(|)(|)(|)(|)(|)(|)(|)(|)(|)(|)(|)(|)(|)(|)(|)(|)b/ => too many ways
        def huge = new BigDecimal('1e40000000'); [BigDecimal.ONE].collect(huge::add) => too many digits
        DecimalStyle.of(new Locale(String.join('', Collections.nCopies(200, 'x')))) => unknown locales
        Base64.getMimeEncoder(4, new byte[100]).encodeToString(new byte[100]) => too many characters
        def s = new DecimalFormatSymbols(); s.currencySymbol = String.format('%99s', new def[] {1}) \
        => too many characters
        def l = []; l.add(l); l => contains itself
        new java.io.File('/') => compile error
        ''.getClass() => compile error
        def s = ''; s.getClass() => not found
        System.exit(1) => compile error
        """)
    void hostileScriptsFail(String source, String reason) {
        assertThat(run(source)).contains(reason);
    }

    @Test
    void deeplyNestedSourceIsACompileError() {
        assertThat(run("-".repeat(60_000) + "x")).startsWith("compile error");
    }

    @Test
    void aLongScriptCompiles() {
        String statement =
                "if (m.a.b[0] > n && m['a'] != null) { n += (int) Math.max(1, [1, 2].size() * (n % 2)) } else { n-- } ";
        assertThat(run("def m = ['a': ['b': [0]]]; int n = 0; " + statement.repeat(200) + "n"))
                .matches("-?\\d+");
    }

    @Test
    void aScriptStopsWhenItsRequestIsOverdue() {
        Script endless = script("int f(int n) { n == 0 ? 1 : f(n - 1) + f(n - 1) } f(99)");
        assertThat(InSandbox.run(() -> Sandbox.until(() -> true, () -> SCRIPTS.run(endless, _ -> {}))))
                .contains("out of time");
    }
}
