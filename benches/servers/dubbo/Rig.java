import java.net.InetAddress;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.dubbo.common.utils.NetUtils;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.RpcException;

/**
 * `provider PORT THREADS QUEUES MEAN_MS` sleeps for an exponential time in each call.
 * `consumer PORT PORT RATE SECONDS RETRIES BALANCER` prints `start`, and then `START LATENCY OUTCOME` for each call, in seconds.
 */
public class Rig {
    public interface Work {
        boolean work(boolean isWarmUp);
    }

    /** Given 127.0.0.1, Dubbo would listen on all addresses. The file `hosts` has this name for it. */
    static final String HOST = "rig.test";

    public record Sleeper(double meanMs) implements Work {
        public boolean work(boolean isWarmUp) {
            try {
                if (!isWarmUp) Thread.sleep(Math.round(meanMs * ThreadLocalRandom.current().nextExponential()));
                return true;
            } catch (InterruptedException interrupted) {
                return false;
            }
        }
    }

    public static void main(String[] args) throws Exception {
        // Otherwise Dubbo searches for an address other than loopback whenever it formats a message.
        for (var cache : Map.of("HOST_ADDRESS", "127.0.0.1", "LOCAL_ADDRESS", InetAddress.getLoopbackAddress()).entrySet()) {
            var field = NetUtils.class.getDeclaredField(cache.getKey());
            field.setAccessible(true);
            field.set(null, cache.getValue());
        }
        var application = new ApplicationConfig(args[0]);
        application.setQosEnable(false);
        application.setEnableFileCache(false);
        var dubbo = DubboBootstrap.getInstance().application(application).registry(new RegistryConfig("N/A"));
        if (args[0].equals("provider")) provide(dubbo, args);
        else consume(dubbo, args);
        Runtime.getRuntime().halt(0);
    }

    static void provide(DubboBootstrap dubbo, String[] args) {
        var protocol = new ProtocolConfig("dubbo", Integer.parseInt(args[1]));
        protocol.setHost(HOST);
        protocol.setThreads(Integer.parseInt(args[2]));
        protocol.setQueues(Integer.parseInt(args[3]));
        var service = new ServiceConfig<Work>();
        service.setInterface(Work.class);
        service.setProtocol(protocol);
        service.setRef(new Sleeper(Double.parseDouble(args[4])));
        dubbo.service(service).start().await();
    }

    static void consume(DubboBootstrap dubbo, String[] args) throws Exception {
        var reference = new ReferenceConfig<Work>();
        reference.setInterface(Work.class);
        reference.setUrl("dubbo://%s:%s;dubbo://%s:%s".formatted(HOST, args[1], HOST, args[2]));
        reference.setRetries(Integer.parseInt(args[5]));
        reference.setLoadbalance(args[6]);
        dubbo.reference(reference).start();
        Work work = reference.get();
        for (int call = 0; call < 200; call++) succeeds(work, true);

        double rate = Double.parseDouble(args[3]), seconds = Double.parseDouble(args[4]);
        var random = new Random();
        var threads = Executors.newCachedThreadPool();
        System.out.println("start");
        long zero = System.nanoTime();
        for (double due = 0; (due += random.nextExponential() / rate) < seconds; ) {
            TimeUnit.NANOSECONDS.sleep(zero + (long) (due * 1e9) - System.nanoTime());
            threads.execute(() -> {
                long start = System.nanoTime();
                String outcome = succeeds(work, false) ? "ok" : "failed";
                System.out.println((start - zero) / 1e9 + " " + (System.nanoTime() - start) / 1e9 + " " + outcome);
            });
        }
        threads.shutdown();
        threads.awaitTermination(10, TimeUnit.SECONDS);
    }

    static boolean succeeds(Work work, boolean isWarmUp) {
        try {
            return work.work(isWarmUp);
        } catch (RpcException failure) {
            return false;
        }
    }
}
