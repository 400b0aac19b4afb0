package io.diagon.cluster.simulation.jvm;

import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls to the static method of the same name in another class. The receiver becomes its first argument.
 *
 * @param callers the beginning of the internal names of the calling classes
 * @param methods each as {@code SimpleClassName.method}
 * @param target an internal name
 */
record Redirect(String callers, Set<String> methods, String target) {
    static final String PACKAGE = "io/diagon/cluster/simulation/";
    private static final String PRODUCT = "io/diagon/";

    /** Everything in which the simulated product differs from the real one, besides its monitors. */
    private static final List<Redirect> ALL = List.of(
            of(
                    "",
                    "jvm/JdkHooks",
                    "System.nanoTime",
                    "System.currentTimeMillis",
                    "VirtualThread$DelayedTaskSchedulers.schedule"),
            of(
                    PRODUCT,
                    "jvm/VirtualMonitor",
                    "Object.wait",
                    "Object.notifyAll",
                    "TimeUnit.timedWait",
                    "Thread.holdsLock"),
            of(
                    PRODUCT,
                    "jvm/ThreadHooks",
                    "Thread$Builder$OfPlatform.factory",
                    "Thread$Builder$OfPlatform.start",
                    "Thread.isVirtual",
                    "Collection.parallelStream",
                    "ReentrantLock.lock",
                    "ThreadPoolExecutor.submit",
                    "CompletableFuture.delayedExecutor",
                    "CompletableFuture.orTimeout",
                    "CompletableFuture.completeOnTimeout",
                    "UUID.randomUUID",
                    "ThreadLocalRandom.nextInt"),
            of(
                    PRODUCT,
                    "MachineHooks",
                    "LogFile.open",
                    "FileChannel.tryLock",
                    "File.getTotalSpace",
                    "File.getUsableSpace",
                    "Socket.connect",
                    "PageCache$Loader.load",
                    "Repositories.store",
                    "BlobRepository.encode",
                    "NodeStatistics.sample",
                    "QueryPhase.failExpired"),
            of(PRODUCT + "datanode/storage/quarantine/", "MachineHooks", "EngineProvider.open"));

    private static Redirect of(String callers, String target, String... methods) {
        return new Redirect(callers, Set.of(methods), PACKAGE + target);
    }

    /** Null: the call stays. */
    static @Nullable DirectMethodHandleDesc find(String caller, ClassDesc owner, String name, MethodTypeDesc type) {
        String method = owner.displayName() + "." + name;
        for (Redirect redirect : ALL) {
            if (redirect.methods.contains(method) && caller.startsWith(redirect.callers)) {
                return MethodHandleDesc.ofMethod(
                        DirectMethodHandleDesc.Kind.STATIC, ClassDesc.ofInternalName(redirect.target), name, type);
            }
        }
        return null;
    }
}
