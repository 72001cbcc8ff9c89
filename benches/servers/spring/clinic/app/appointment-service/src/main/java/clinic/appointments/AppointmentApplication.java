package clinic.appointments;

import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.github.resilience4j.retry.annotation.Retry;
import jakarta.persistence.*;
import java.time.LocalDate;
import java.util.List;
import java.util.stream.IntStream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.stereotype.Component;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.*;
import org.springframework.web.client.RestClient;

@SpringBootApplication
public class AppointmentApplication {
    public static void main(String[] args) { SpringApplication.run(AppointmentApplication.class, args); }
}

@Entity
class Doctor {
    @Id Long id;
    String name;
    int slotsPerDay;
}

@Entity
class Appointment {
    @Id @GeneratedValue(strategy = GenerationType.IDENTITY) Long id;
    @ManyToOne(fetch = FetchType.LAZY) Doctor doctor;
    long patientId;
    LocalDate day;
    int slot;
    String coverage;
}

interface DoctorRepository extends JpaRepository<Doctor, Long> {}

interface AppointmentRepository extends JpaRepository<Appointment, Long> {
    List<Appointment> findByDoctorAndDay(Doctor doctor, LocalDate day);
}

record Coverage(String status) {}

record BookingRequest(long doctorId, long patientId, LocalDate day, int slot) {}

record Booking(long id, String doctor, String coverage) {}

@Component
class PatientClient {
    private final RestClient rest;

    PatientClient(RestClient.Builder builder, @Value("${clinic.patient-service.url}") String url) {
        rest = builder.baseUrl(url).build();
    }

    @Retry(name = "patientService", fallbackMethod = "checkAtReception")
    @CircuitBreaker(name = "patientService")
    public Coverage coverage(long patientId) {
        return rest.get().uri("/patients/{id}/coverage", patientId).retrieve().body(Coverage.class);
    }

    public Coverage checkAtReception(long patientId, Exception cause) { return new Coverage("UNVERIFIED"); }
}

@Service
class Schedule {
    private final DoctorRepository doctors;
    private final AppointmentRepository appointments;
    private final PatientClient patients;

    Schedule(DoctorRepository doctors, AppointmentRepository appointments, PatientClient patients) {
        this.doctors = doctors;
        this.appointments = appointments;
        this.patients = patients;
    }

    @Transactional(readOnly = true)
    public List<Integer> freeSlots(long doctorId, LocalDate day) {
        Doctor doctor = doctors.findById(doctorId).orElseThrow();
        var taken = appointments.findByDoctorAndDay(doctor, day).stream().map(booked -> booked.slot).toList();
        return IntStream.range(0, doctor.slotsPerDay).boxed().filter(slot -> !taken.contains(slot)).toList();
    }

    public Booking book(BookingRequest request) {
        var appointment = new Appointment();
        appointment.doctor = doctors.findById(request.doctorId()).orElseThrow();
        appointment.patientId = request.patientId();
        appointment.day = request.day();
        appointment.slot = request.slot();
        appointment.coverage = patients.coverage(request.patientId()).status();
        appointments.save(appointment);
        return new Booking(appointment.id, appointment.doctor.name, appointment.coverage);
    }
}

@RestController
record AppointmentController(Schedule schedule) {
    @GetMapping("/doctors/{id}/slots")
    List<Integer> slots(@PathVariable long id, @RequestParam LocalDate day) { return schedule.freeSlots(id, day); }

    @PostMapping("/appointments")
    Booking book(@RequestBody BookingRequest request) { return schedule.book(request); }
}
