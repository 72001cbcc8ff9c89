package clinic.patients;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import lab.Faults;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.web.bind.annotation.*;

@SpringBootApplication
public class PatientApplication {
    public static void main(String[] args) { SpringApplication.run(PatientApplication.class, args); }
}

@Entity
class Patient {
    @Id Long id;
    String name;
    String insurer;
}

interface PatientRepository extends JpaRepository<Patient, Long> {}

record Profile(long id, String name, String insurer) {}

record Coverage(String status) {}

@RestController
@RequestMapping("/patients/{id}")
record PatientController(PatientRepository patients) {
    @GetMapping
    Profile profile(@PathVariable long id) {
        Patient patient = patients.findById(id).orElseThrow();
        return new Profile(patient.id, patient.name, patient.insurer);
    }

    @GetMapping("/coverage")
    Coverage coverage(@PathVariable long id) throws InterruptedException {
        Patient patient = patients.findById(id).orElseThrow();
        Faults.work(190); // Stands for the insurer's eligibility check.
        return new Coverage(patient.insurer == null ? "SELF_PAY" : "COVERED");
    }
}
