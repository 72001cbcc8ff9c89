package shop;

import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.github.resilience4j.retry.annotation.Retry;
import lab.Faults;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.*;
import org.springframework.web.bind.annotation.*;
import org.springframework.web.client.RestClient;

/** Three services in one program; spring.application.name picks one. */
@SpringBootApplication
public class Shop {
    static final String NAME = "spring.application.name";

    public static void main(String[] args) { SpringApplication.run(Shop.class, args); }
}

@FeignClient("inventory-service")
interface InventoryClient {
    @GetMapping("/stock/{sku}") String stock(@PathVariable("sku") int sku);
}

@FeignClient("payment-service")
interface PaymentClient {
    @PostMapping("/charges") String charge(@RequestBody String order);
}

@Service
@EnableFeignClients
@ConditionalOnProperty(name = Shop.NAME, havingValue = "order-service")
class Remote {
    private final InventoryClient inventory;
    private final PaymentClient payment;

    /** With `payment.url`, payment is called through Spring Boot's RestClient instead of Feign. */
    Remote(InventoryClient inventory, @Lazy PaymentClient payment, RestClient.Builder builder, @Value("${payment.url:}") String url) {
        RestClient rest = builder.baseUrl(url).build();
        this.inventory = inventory;
        this.payment = url.isEmpty() ? payment : order -> rest.post().uri("/charges").body(order).retrieve().body(String.class);
    }

    @Retry(name = "inventoryService", fallbackMethod = "unknownStock")
    @CircuitBreaker(name = "inventoryService")
    public String stock(int sku) { return inventory.stock(sku); }

    public String unknownStock(int sku, Exception cause) { return "degraded"; }

    @Retry(name = "paymentService")
    @CircuitBreaker(name = "paymentService")
    public String charge(long order) { return payment.charge("order " + order); }
}

@Service
@ConditionalOnProperty(name = Shop.NAME, havingValue = "order-service")
class Orders {
    private final JdbcTemplate db;
    private final Remote remote;

    Orders(JdbcTemplate db, Remote remote) { this.db = db; this.remote = remote; }

    @Transactional
    public void place() {
        long id = db.queryForObject("INSERT INTO orders(state) VALUES (work(?)) RETURNING id", Long.class, Faults.millis(20));
        remote.charge(id);
        db.update("UPDATE orders SET state = work(?) WHERE id = ?", Faults.millis(15), id);
    }

    public String find(long id) {
        return db.queryForObject("SELECT work(?) FROM orders WHERE id = ?", String.class, Faults.millis(25), id);
    }
}

@RestController
@ConditionalOnProperty(name = Shop.NAME, havingValue = "order-service")
record OrderController(Orders orders, Remote remote) {
    @PostMapping("/orders")
    String place() {
        String stock = remote.stock(1);
        orders.place();
        return stock;
    }

    @GetMapping("/orders/{id}")
    String find(@PathVariable("id") long id) { return orders.find(id); }
}

@RestController
@ConditionalOnProperty(name = Shop.NAME, havingValue = "inventory-service")
record InventoryController(JdbcTemplate db) {
    @GetMapping("/stock/{sku}")
    String stock(@PathVariable("sku") int sku) {
        return db.queryForObject("SELECT work(?) FROM stock WHERE id = ?", String.class, Faults.millis(35), sku);
    }
}

@RestController
@ConditionalOnProperty(name = Shop.NAME, havingValue = "payment-service")
class PaymentController {
    @PostMapping("/charges")
    String charge(@RequestBody String order) throws InterruptedException {
        Faults.work(140);
        return "paid";
    }
}
