package io.diagon.datanode.metrics;

import io.diagon.datanode.admission.IndexingPressure;
import io.diagon.datanode.admission.ThreadPools;
import io.diagon.datanode.disk.DiskSpace;
import io.diagon.datanode.quarantine.CrashLoopDetector;
import io.diagon.datanode.replication.PrimaryGroups;
import io.diagon.datanode.search.OpenReaders;
import io.diagon.datanode.search.ReaderLeases;
import io.diagon.datanode.search.RequestCache;
import io.diagon.datanode.settings.DataNodeSettings;
import io.diagon.datanode.shard.EngineProvider;
import io.diagon.datanode.shard.ShardRegistry;
import io.diagon.datanode.shard.ShardStore;
import io.diagon.memory.RequestBreaker;

/** The parts of the node that its metrics are read from. */
public record MetricSources(
        DataNodeSettings.Limits limits,
        DiskSpace disk,
        ShardRegistry shards,
        ShardStore store,
        EngineProvider engines,
        CrashLoopDetector crashes,
        PrimaryGroups groups,
        ThreadPools pools,
        IndexingPressure pressure,
        RequestBreaker breaker,
        RequestCache cache,
        ReaderLeases leases,
        OpenReaders readers) {}
