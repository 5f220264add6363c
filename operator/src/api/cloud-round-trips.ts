/** The citation for the bundled round trips between cloud regions, shown in reports. */
export const CLOUD_ROUND_TRIPS_SOURCE = 'the Skyplane project, 16 April 2022, Apache-2.0'

/**
 * For each cloud region, its round trips in milliseconds to the regions above it, in their order.
 * They are taken from `profiles/latency.csv` of https://github.com/skyplane-project/skyplane
 * (Apache-2.0), which has the mean of ten pings between virtual machines on the premium network
 * tier. Of a pair's two directions, this table keeps the lower figure.
 */
export const CLOUD_ROUND_TRIPS_MS: Readonly<Record<string, readonly number[]>> = {
  'aws-us-east-1': [],
  'aws-us-west-2': [68.3],
  'aws-eu-west-1': [84.9, 122.3],
  'aws-eu-central-1': [89.8, 146.6, 22.3],
  'aws-ap-northeast-1': [167.8, 97.5, 214.4, 222.5],
  'aws-ap-southeast-1': [236.6, 163.7, 178.4, 155.1, 72],
  'aws-ap-south-1': [187.6, 210.7, 120.3, 113.9, 129.7, 59.3],
  'aws-ap-southeast-2': [197, 138.6, 253.9, 245.6, 114.6, 93.3, 138],
  'aws-sa-east-1': [115.1, 186.7, 179.6, 202.9, 281.7, 358.3, 298.3, 307.8],
  'gcp-us-central1': [28.5, 62, 104.1, 107.1, 131.4, 106.1, 234.9, 184.1, 138.6],
  'gcp-europe-west4': [84.5, 160.3, 18.1, 9.3, 224, 204.7, 132.4, 249.9, 196.3, 103.1],
  'gcp-asia-southeast1': [143.6, 168.8, 214.2, 204.4, 72, 2.5, 62, 93.9, 326, 149.9, 198.1],
  'azure-eastus': [1.9, 79.6, 67.2, 88.7, 155.4, 220.6, 199.7, 199.3, 116.8, 35.5, 84.4, 221.2],
  'azure-westeurope': [
    80.4, 158.6, 20.1, 7.3, 229.2, 157.6, 126.5, 261.7, 189.2, 106.4, 4.9, 177.5, 80.3,
  ],
  'azure-japaneast': [
    157.9, 97.9, 250.1, 242.9, 4, 69.6, 119.4, 112.5, 272.6, 145, 225.1, 70.4, 156.1, 224.1,
  ],
}
