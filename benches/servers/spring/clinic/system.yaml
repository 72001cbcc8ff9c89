services:    # users call the first
  api-gateway:
    module: api-gateway
    main: clinic.gateway.GatewayApplication
    instances: {api-gateway: 21100}
  appointment-service:
    module: appointment-service
    main: clinic.appointments.AppointmentApplication
    instances: {appointment-1: 21101, appointment-2: 21102}
  patient-service:
    module: patient-service
    main: clinic.patients.PatientApplication
    instances: {patient-service: 21103}
postgres_port: 21532
requests:
  slots: {send: "GET /api/doctors/$ID/slots?day=2030-03-04", weight: 5, workload: doctors}
  book:
    send: POST /api/appointments
    body: '{"doctorId": $ID, "patientId": $ID, "day": "2030-03-05", "slot": 3}'
    weight: 3
    workload: appointments
  profile: {send: GET /api/patients/$ID, weight: 2, workload: patients}
user_timeout: 6
fallback: {caller: appointment-service, callee: patient-service, response: UNVERIFIED}
recording: {rate: 10, duration: 90}
