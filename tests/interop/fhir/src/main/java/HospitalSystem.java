import ca.uhn.fhir.context.FhirContext;
import ca.uhn.fhir.rest.api.SearchStyleEnum;
import ca.uhn.fhir.rest.client.api.IGenericClient;
import ca.uhn.fhir.rest.client.interceptor.BearerTokenAuthInterceptor;
import ca.uhn.fhir.rest.gclient.StringClientParam;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Year;
import java.util.Date;
import org.hl7.fhir.r4.model.Bundle;
import org.hl7.fhir.r4.model.ContactPoint.ContactPointSystem;
import org.hl7.fhir.r4.model.DateType;
import org.hl7.fhir.r4.model.Medication;
import org.hl7.fhir.r4.model.MedicationDispense;
import org.hl7.fhir.r4.model.MedicationDispense.MedicationDispenseStatus;
import org.hl7.fhir.r4.model.MedicationRequest;
import org.hl7.fhir.r4.model.Patient;
import org.hl7.fhir.r4.model.Reference;

/** What a hospital's system does with HAPI FHIR: each step prints `ok`, or ends the program. */
final class HospitalSystem {
  private static final String LOT = "HAPI-1";
  private static final String PRESCRIBED = "06901234000993";

  /** The node's address and a token. */
  public static void main(String[] arguments) throws Exception {
    FhirContext context = FhirContext.forR4();
    IGenericClient client = context.newRestfulGenericClient(arguments[0] + "/fhir");
    client.registerInterceptor(new BearerTokenAuthInterceptor(arguments[1]));

    Patient entered = new Patient();
    entered.addName().setFamily("Hapizadeh").addGiven("Ada");
    entered.addIdentifier().setSystem("urn:example:file").setValue("HAPI-7");
    entered.setBirthDateElement(new DateType("1950-03-01"));
    String patient = client.create().resource(entered).execute().getId().getIdPart();
    told("entered", patient != null);

    Bundle found = client.search().forResource(Patient.class).where(Patient.FAMILY.matches().value("hapi"))
        .and(Patient.BIRTHDATE.exactly().day("1950-03-01")).usingStyle(SearchStyleEnum.POST).returnBundle(Bundle.class).execute();
    told("found", found.getTotal() == 1 && found.getEntryFirstRep().getResource().getIdElement().getIdPart().equals(patient));

    Patient read = client.read().resource(Patient.class).withId(patient).execute();
    read.addTelecom().setSystem(ContactPointSystem.PHONE).setValue("+44 1632 960001");
    client.update().resource(read).execute();
    Patient updated = client.read().resource(Patient.class).withId(patient).execute();
    told("updated", updated.getTelecomFirstRep().getValue().endsWith("960001") && updated.getMeta().getVersionId().equals("2"));

    Medication pack = new Medication();
    pack.getCode().setText("Amoxicillin 500 mg").addCoding().setSystem("https://id.gs1.org/01").setCode("09504000059101");
    pack.getBatch().setLotNumber(LOT);
    String medication = client.create().resource(pack).execute().getId().toUnqualifiedVersionless().getValue();
    MedicationDispense given = new MedicationDispense();
    given.setStatus(MedicationDispenseStatus.COMPLETED).setMedication(new Reference(medication)).setSubject(new Reference("Patient/" + patient));
    given.setWhenHandedOver(new Date());
    told("dispensed", client.create().resource(given).execute().getId() != null);

    Bundle reached = client.search().forResource(MedicationDispense.class)
        .where(new StringClientParam("medication.lot-number").matches().value(LOT)).returnBundle(Bundle.class).execute();
    MedicationDispense record = (MedicationDispense) reached.getEntryFirstRep().getResource();
    told("found by batch", reached.getEntry().size() == 1 && record.getSubject().getReference().endsWith(patient));

    prescribe(client, arguments, patient);
  }

  /** Creates a prescription, lets the pharmacy fill it, and finds the dispensing. */
  private static void prescribe(IGenericClient client, String[] node, String patient) throws Exception {
    MedicationRequest order = new MedicationRequest();
    order.setStatus(MedicationRequest.MedicationRequestStatus.ACTIVE).setIntent(MedicationRequest.MedicationRequestIntent.ORDER);
    order.setSubject(new Reference("Patient/" + patient));
    order.getMedicationCodeableConcept().addCoding().setSystem("https://id.gs1.org/01").setCode(PRESCRIBED);
    order.getDispenseRequest().getQuantity().setValue(1).setUnit("pack");
    String id = client.create().resource(order).execute().getId().getIdPart();
    told("prescribed", client.read().resource(MedicationRequest.class).withId(id).execute().hasDispenseRequest());

    String code = "(01)" + PRESCRIBED + "(17)" + (Year.now().getValue() + 2) % 100 + "1231(10)HAPI2(21)H1";
    post(node, "/v1/goods-in", "{'lines': [{'code': '" + code + "', 'medicine': {'name_en': 'Hapirol', 'pack_size': '10 tablets'}}]}");
    post(node, "/v1/dispensings", "{'patient': '" + patient + "', 'code': '" + code + "', 'prescription': '" + id + "'}");
    Bundle filled = client.search().forResource(MedicationDispense.class)
        .where(MedicationDispense.PRESCRIPTION.hasId("MedicationRequest/" + id)).returnBundle(Bundle.class).execute();
    MedicationDispense record = (MedicationDispense) filled.getEntryFirstRep().getResource();
    told("found by prescription", filled.getEntry().size() == 1 && record.getAuthorizingPrescriptionFirstRep().getReference().endsWith(id));
  }

  /** Sends a request of the pharmacy. The JSON has single quotes. */
  private static void post(String[] node, String path, String json) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(URI.create(node[0] + path)).version(HttpClient.Version.HTTP_1_1)
        .header("Authorization", "Bearer " + node[1]).header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"'))).build();
    HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() > 201) {
      throw new IllegalStateException(path + ": " + response.body());
    }
  }

  private static void told(String step, boolean isRight) {
    if (!isRight) {
      System.err.println(step + ": not as it should be");
      System.exit(1);
    }
    System.out.println("ok");
  }
}
