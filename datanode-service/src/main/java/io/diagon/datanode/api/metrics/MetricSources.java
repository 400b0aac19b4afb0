package io.diagon.datanode.api.metrics;

import io.diagon.datanode.api.search.OpenReaders;
import io.diagon.datanode.api.search.ReaderLeases;
import io.diagon.datanode.api.search.RequestCache;
import io.diagon.datanode.base.admission.IndexingPressure;
import io.diagon.datanode.base.admission.ThreadPools;
import io.diagon.datanode.base.disk.DiskSpace;
import io.diagon.datanode.base.settings.DataNodeSettings;
import io.diagon.datanode.lifecycle.replication.PrimaryGroups;
import io.diagon.datanode.storage.quarantine.CrashLoopDetector;
import io.diagon.datanode.storage.shard.EngineProvider;
import io.diagon.datanode.storage.shard.ShardRegistry;
import io.diagon.datanode.storage.shard.ShardStore;
import io.diagon.memory.Ledger;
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
        OpenReaders readers,
        Ledger ledger) {}
