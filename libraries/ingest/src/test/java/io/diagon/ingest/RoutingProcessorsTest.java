package io.diagon.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Processors that hash fields. The expected hashes are those of OpenSearch. */
class RoutingProcessorsTest {
    private final PipelineRunner runner = new PipelineRunner();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'acl_routing': {'acl_field': 'a'}}                              \
        | {'a':'x/y/z'}                                 | K1OpFkP8w9vtBmp3yl4V4A
        {'acl_routing': {'acl_field': 'a'}}                              \
        | {'a':'/aaaaaaaaaaaaaaaaaaaa//bbbbbbbbbbbbb/'} | PyuTW9Yd9kQAS35hOTbzOg
        {'acl_routing': {'acl_field': 'a', 'override_existing': false}}  \
        | {'a':'x','_routing':'r'}                      | r
        {'hierarchical_routing': {'path_field': 'a'}}                    \
        | {'a':'x/y/z'}                                 | 1989051099516416620
        {'hierarchical_routing': {'path_field': 'a'}}                    \
        | {'a':'/aaaaaaaaaaaaaaaaaaaa//bbbbbbbbbbbbb/'} | 8930482280595013305
        {'temporal_routing': {'timestamp_field': 'a', 'granularity': 'week'}} \
        | {'a':'2026-01-01T00:30:00+02:00'}        | 2026-W01
        {'temporal_routing': {'timestamp_field': 'a', 'granularity': 'hour'}} \
        | {'a':'2026-01-01T00:30:00+02:00'}        | 2026-01-01T00
        {'temporal_routing': {'timestamp_field': 'a', 'granularity': 'hour', 'hash_bucket': true}} \
        | {'a':'2026-05-01'}  | 197377485263772896
        """)
    void documentsWithACommonPropertyHaveTheSameRouting(String processor, String source, String routing) {
        assertThat(runner.run(processor, source)).endsWith("'_routing':'" + routing + "'}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'s':'1.2.3.4','d':'4.3.2.1','sp':5,'dp':80,'p':'tcp'} | 1:JoatxiCN9+dG/39/1+ExYXBfijQ=
        {'s':'4.3.2.1','d':'1.2.3.4','sp':80,'dp':5,'p':'TCP'} | 1:JoatxiCN9+dG/39/1+ExYXBfijQ=
        {'s':'::1','d':'::1','sp':80,'dp':5,'p':'udp'}         | 1:2Y19zIGVUwgcBzn3kWgcPHC+HOQ=
        {'s':'9.9.9.9','d':'1.1.1.1','t':8,'c':0,'n':1}        | 1:WWWyFHeS1ISQla1tP0MjZpNXMXw=
        {'s':'9.9.9.9','d':'1.1.1.1','t':3,'c':1,'n':1}        | 1:vZhxgp7zXeuBudYxDel637uKaFI=
        """)
    void bothDirectionsOfAConnectionHaveTheSameId(String source, String id) {
        String processor =
                "{'community_id': {'source_ip_field': 's', 'destination_ip_field': 'd', 'source_port_field': 'sp',"
                        + " 'destination_port_field': 'dp', 'protocol_field': 'p', 'iana_protocol_number_field': 'n',"
                        + " 'icmp_type_field': 't', 'icmp_code_field': 'c'}}";

        assertThat(runner.run(processor, source)).endsWith("'community_id':'" + id + "'}");
    }
}
