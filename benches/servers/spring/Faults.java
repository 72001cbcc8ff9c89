package lab;

import com.sun.net.httpserver.HttpServer;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

/**
 * Random service times and faults, which the build adds to every service. `GET /SETTING/VALUE` has a
 * port of its own, so that a full Tomcat cannot delay it.
 */
public class Faults implements SmartInitializingSingleton {
    private static volatile double slow = 1, error = 0;

    Faults(ObjectProvider<CircuitBreakerRegistry> registries) throws IOException {
        var server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.getInteger("faults.port")), 0);
        server.createContext("/", exchange -> {
            var path = exchange.getRequestURI().getPath().split("/");
            switch (path[1]) {
                case "slow" -> slow = Double.parseDouble(path[2]);
                case "error" -> error = Double.parseDouble(path[2]);
                case "reset" -> registries.forEach(registry -> registry.getAllCircuitBreakers().forEach(CircuitBreaker::reset));
            }
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
    }

    /** Keeps a restarted service from listening before its fault ends, however fast it starts. */
    @Override
    public void afterSingletonsInstantiated() {
        long until = Long.getLong("faults.down-until", 0);
        while (System.currentTimeMillis() < until) LockSupport.parkUntil(until);
    }

    /** A lognormal time. */
    public static double millis(double median) {
        return median * Math.exp(0.4 * ThreadLocalRandom.current().nextGaussian());
    }

    /** Stands for a handler's own work. */
    public static void work(double medianMillis) throws InterruptedException {
        Thread.sleep(Math.round(slow * millis(medianMillis)));
        if (Math.random() < error) throw new ResponseStatusException(HttpStatus.INTERNAL_SERVER_ERROR);
    }
}
